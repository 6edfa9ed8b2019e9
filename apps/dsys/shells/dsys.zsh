#compdef dsys
# Tab for dsys in zsh. The program says what could come next.
_dsys() {
  local line word program=${(Q)words[1]}
  local -a whole unfinished
  for line in ${(f)"$(${program/#\~/$HOME} completion --of "${(@Q)words[2,CURRENT-1]}" "${(Q)PREFIX}" 2>/dev/null)"}; do
    word=${line%%$'\t'*}
    case $word in
      :files) compset -P '--[^=]#='; _files; return ;;
      :folders) compset -P '--[^=]#='; _files -/; return ;;
      *:) unfinished+=("${word//:/\\:}:${line#*$'\t'}") ;;
      *) whole+=("${${:-${word//:/\\:}:${line#*$'\t'}}%:}") ;;
    esac
  done
  _describe dsys whole -- unfinished -S ''
}
# From a folder of $fpath this file is itself the function, and is called at the first Tab.
if [[ ${funcstack[1]} == _dsys ]]; then _dsys "$@"; else compdef _dsys dsys; fi
