# Compiles the sources that somebody is editing apart from their unity batches, so that each further edit costs one file.
# edited.txt in the build folder lists them; setup.sh keeps that list.
set(list_of_edited ${CMAKE_BINARY_DIR}/edited.txt)
file(APPEND ${list_of_edited} "")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${list_of_edited})
file(STRINGS ${list_of_edited} edited)
list(TRANSFORM edited PREPEND ${CMAKE_SOURCE_DIR}/)

# A source has its own properties in each folder, and those in the folder of its target count.
set(folders ${CMAKE_SOURCE_DIR})
while(folders AND edited)
  list(POP_FRONT folders folder)
  set_source_files_properties(${edited} DIRECTORY ${folder} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  get_directory_property(below DIRECTORY ${folder} SUBDIRECTORIES)
  list(APPEND folders ${below})
endwhile()
