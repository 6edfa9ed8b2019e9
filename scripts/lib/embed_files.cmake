# Writes the source file for dsys_embed (targets.cmake). The standard promises literals of 64 KB only; g++ and clang have no limit.
string(REPLACE "|" ";" names "${NAMES}")
file(WRITE ${OUTPUT} "#include \"common/core/embedded.hpp\"\n\n"
  "#pragma GCC diagnostic ignored \"-Woverlength-strings\"\n\nnamespace ${NAMESPACE} {\n"
  "namespace {\nconst dsys::EmbeddedFile files[] = {\n")
foreach(name IN LISTS names)
  file(READ ${BASE}/${name} text)
  file(APPEND ${OUTPUT} "{\"${name}\",\nR\"dsys_text(${text})dsys_text\"},\n")
endforeach()
file(APPEND ${OUTPUT} "};\n}  // namespace\nextern const std::span<const dsys::EmbeddedFile> "
  "embedded_files{files};\n}\n")
