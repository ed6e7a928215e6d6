# Installs the manual pages and shell completions, which the harness generates from the programs' command lines, and the
# documents that they refer to. Expects the variables `harness`, `source`, and the destinations `manual`, `data` and
# `documents`.

cmake_minimum_required(VERSION 4.4)

# text(KIND PROGRAM FOLDER NAME): installs the output of `harness text KIND PROGRAM` as FOLDER/NAME.
macro(text kind program folder name)
  message(STATUS "Installing: $ENV{DESTDIR}${folder}/${name}")
  file(MAKE_DIRECTORY $ENV{DESTDIR}${folder})
  execute_process(COMMAND ${harness} text ${kind} ${program} OUTPUT_FILE $ENV{DESTDIR}${folder}/${name}
    COMMAND_ERROR_IS_FATAL ANY)
  list(APPEND CMAKE_INSTALL_MANIFEST_FILES ${folder}/${name})
endmacro()

# Debian's zsh has one folder for completions from packages, and another for those installed by hand.
set(zsh ${data}/zsh/site-functions)
if(CMAKE_INSTALL_PREFIX MATCHES "/usr$" AND EXISTS /etc/debian_version)
  set(zsh ${data}/zsh/vendor-completions)
endif()
foreach(program harness dynamo-node)
  text(manual ${program} ${manual}/man1 ${program}.1)
  text(bash ${program} ${data}/bash-completion/completions ${program})
  text(zsh ${program} ${zsh} _${program})
endforeach()

# Documents keep their paths from the tree, because help texts and other documents refer to them that way.
file(GLOB pages RELATIVE ${source} ${source}/*.md ${source}/docs/*.md ${source}/docs/*/*.md ${source}/checkers/*.md
  ${source}/node/*.md ${source}/node/*.toml)
foreach(page IN LISTS pages)
  cmake_path(GET page PARENT_PATH folder)
  file(INSTALL ${source}/${page} DESTINATION ${documents}/${folder})
endforeach()
