# cmake --install: the program, its manual pages and shell completion (written by the program itself), the
# docs, and the comparison with its fio.
include(GNUInstallDirs)
install(TARGETS strata RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})
install(CODE "
  set(emulator [[${CMAKE_CROSSCOMPILING_EMULATOR}]])
  set(program [[$<TARGET_FILE:strata>]])
  set(made [[${CMAKE_BINARY_DIR}]])
  file(REMOVE_RECURSE \"\${made}/manual\")
  file(MAKE_DIRECTORY \"\${made}/manual\")
  execute_process(COMMAND \${emulator} \"\${program}\" manual --into \"\${made}/manual\" COMMAND_ERROR_IS_FATAL ANY)
  foreach(shell bash zsh fish)
    execute_process(COMMAND \${emulator} \"\${program}\" completion \${shell}
      OUTPUT_FILE \"\${made}/completion.\${shell}\" COMMAND_ERROR_IS_FATAL ANY)
  endforeach()
")
install(DIRECTORY ${CMAKE_BINARY_DIR}/manual/ DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
install(FILES ${CMAKE_BINARY_DIR}/completion.bash RENAME strata
  DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions)
install(FILES ${CMAKE_BINARY_DIR}/completion.zsh RENAME _strata
  DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions)
install(FILES ${CMAKE_BINARY_DIR}/completion.fish RENAME strata.fish
  DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d)
# Laid out as in the source, so that the links between the pages and to the pictures work.
install(DIRECTORY docs DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(FILES README.md CHANGELOG.md ARCHITECTURE.md CONTRIBUTING.md SECURITY.md LICENSE
  DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(FILES deploy/README.md DESTINATION ${CMAKE_INSTALL_DOCDIR}/deploy)
install(FILES deploy/python/README.md DESTINATION ${CMAKE_INSTALL_DOCDIR}/deploy/python)
install(DIRECTORY bench DESTINATION ${CMAKE_INSTALL_DATADIR}/strata PATTERN "__pycache__" EXCLUDE)
# tools/build_fio.sh makes it; the packages always have it.
if(NOT CMAKE_CROSSCOMPILING)
  install(PROGRAMS ${CMAKE_SOURCE_DIR}/build/fio/fio DESTINATION lib/strata OPTIONAL)
  foreach(file COPYING MORAL-LICENSE SOURCE)
    install(FILES ${CMAKE_SOURCE_DIR}/build/fio/${file} DESTINATION ${CMAKE_INSTALL_DOCDIR}/licenses/fio OPTIONAL)
  endforeach()
endif()
