add_executable(call_player call_player.cc) # for conformance_test.py
