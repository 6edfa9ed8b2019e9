# What `cmake --install` lays down, and the package that CPack makes of it: a .deb of a bundled
# program, an archive of a static one.
set(DSYS_MAINTAINER "The dsys authors <authors@dsys.invalid>" CACHE STRING "Whom a .deb names")
include(GNUInstallDirs)
# Libraries outside the system's folders, as those of conda-forge, are found after the install too.
set_target_properties(dsys PROPERTIES INSTALL_RPATH_USE_LINK_PATH ON)
install(TARGETS dsys)

# The program writes its man pages and completion itself.
set(written ${PROJECT_BINARY_DIR}/written)
install(CODE "
  set(dsys [[$<TARGET_FILE:dsys>]])
  set(written [[${written}]])
  set(maintainer [[${DSYS_MAINTAINER}]])
  set(version ${PROJECT_VERSION})
  include([[${CMAKE_CURRENT_LIST_DIR}/write_files.cmake]])")
set(zsh_folder site-functions)
if(DSYS_LINK STREQUAL "bundled")
  set(zsh_folder vendor-completions)  # Debian's zsh has no /usr/share/zsh/site-functions
endif()
install(DIRECTORY ${written}/man1 DESTINATION ${CMAKE_INSTALL_MANDIR})
install(FILES ${written}/bash DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions RENAME dsys)
install(FILES ${written}/zsh DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/${zsh_folder} RENAME _dsys)
install(FILES ${written}/fish DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d RENAME dsys.fish)
install(FILES LICENSE DESTINATION ${CMAKE_INSTALL_DOCDIR} RENAME copyright)
install(FILES README.md DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(FILES problems/TEACHING.md DESTINATION ${CMAKE_INSTALL_DOCDIR}/problems)
if(DSYS_LINK STREQUAL "shared")
  return()
endif()

# Whoever hands a library on hands its licence on; Debian has each in one file.
set(libraries libfmt-dev libcmark-gfm-dev libutf8proc-dev libcli11-dev nlohmann-json3-dev)
if(DSYS_LINK STREQUAL "static")
  list(APPEND libraries libc6 libstdc++6)
endif()
foreach(library IN LISTS libraries)
  file(REAL_PATH /usr/share/doc/${library}/copyright licence)
  install(FILES ${licence} DESTINATION ${CMAKE_INSTALL_DOCDIR}/libraries RENAME ${library}.txt)
endforeach()

set(CPACK_STRIP_FILES ON)
if(DSYS_LINK STREQUAL "static")
  set(CPACK_GENERATOR TGZ)
  set(CPACK_PACKAGE_FILE_NAME dsys-${PROJECT_VERSION}-linux-${CMAKE_SYSTEM_PROCESSOR})
else()
  install(FILES ${written}/changelog.gz DESTINATION ${CMAKE_INSTALL_DOCDIR})
  set(CPACK_GENERATOR DEB)
  set(CPACK_PACKAGE_CONTACT "${DSYS_MAINTAINER}")
  set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "distributed-systems interview problems that run and break")
  set(CPACK_PACKAGE_DESCRIPTION
"Raft, CAP, locks, queues, caches and more, in a simulator. Each problem has a
reference answer, the usual wrong answers, a study reading, and a grade out of
100 for your own program, in any language.")
  set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
  set(CPACK_DEBIAN_COMPRESSION_TYPE xz)
  set(CPACK_DEBIAN_PACKAGE_SECTION education)
  set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
  set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "python3, less, man-db, bash-completion")
  set(CPACK_DEBIAN_PACKAGE_SUGGESTS
      "g++, golang-go, default-jdk-headless, nodejs, etcd-server, redis-server, libzookeeper-java")
endif()
include(CPack)
