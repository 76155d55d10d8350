# `cmake --install` installs the program for this machine, with the system's libraries.
# weir_portable: the same program for the archive of `./dev package`, which looks for libraries in lib/ beside itself first.

install(TARGETS weir)
install(FILES "${CMAKE_SOURCE_DIR}/LICENSE" DESTINATION share/doc/weir)

add_executable(weir_portable EXCLUDE_FROM_ALL "${CMAKE_SOURCE_DIR}/src/app/weir_main.cc")
target_link_libraries(weir_portable PRIVATE weir_app)
set_target_properties(weir_portable PROPERTIES BUILD_RPATH "$ORIGIN/lib")
# RPATH, unlike RUNPATH, also counts for the libraries of libraries.
target_link_options(weir_portable PRIVATE LINKER:--disable-new-dtags LINKER:--strip-all)
