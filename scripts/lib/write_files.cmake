# Runs at an install: writes the files that are made, not kept, into the folder `written`.
file(REMOVE_RECURSE ${written})
execute_process(COMMAND ${dsys} manual ${written}/man1 OUTPUT_QUIET COMMAND_ERROR_IS_FATAL ANY)
foreach(shell bash zsh fish)
  execute_process(COMMAND ${dsys} completion ${shell} OUTPUT_FILE ${written}/${shell} COMMAND_ERROR_IS_FATAL ANY)
endforeach()

# In the form that Debian wants.
string(TIMESTAMP now "%a, %d %b %Y %H:%M:%S +0000" UTC)
file(WRITE ${written}/changelog "dsys (${version}) unstable; urgency=medium\n\n"
  "  * CHANGELOG.md in the sources says what this version has.\n\n -- ${maintainer}  ${now}\n")

file(GLOB pages ${written}/man1/*.1)
execute_process(COMMAND gzip -9n ${pages} ${written}/changelog COMMAND_ERROR_IS_FATAL ANY)
