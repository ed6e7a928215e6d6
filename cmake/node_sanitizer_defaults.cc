// Turns off leak detection in a sanitized dynamo-node. A node of a local cluster runs in a PID namespace but sees the
// machine's /proc. At exit LeakSanitizer looks for its own process there, finds another or none, and fails. Leaks are
// still found by the tests that run the node's code in their own process.
extern "C" const char* __asan_default_options() { return "detect_leaks=0"; }
