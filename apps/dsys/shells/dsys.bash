# shellcheck shell=bash
# Tab for dsys in bash. The program says what could come next.
_dsys() {
  local line=${COMP_LINE:0:COMP_POINT} words=() i piece word
  # bash has cut --impl=flaw:NAME at each sign: what no blank parts is joined again.
  for ((i = 0; i <= COMP_CWORD; i++)); do
    if ((i == 0)) || [[ $line == [[:space:]]* ]]; then words+=(""); fi
    line=${line#"${line%%[![:space:]]*}"}
    piece=${COMP_WORDS[i]}
    ((i < COMP_CWORD)) || piece=$line
    words[${#words[@]} - 1]+=$piece
    line=${line#"$piece"}
  done
  local begun=${words[${#words[@]} - 1]}
  local kept=${begun%"$2"}  # bash replaces only the last piece
  COMPREPLY=()
  while IFS=$'\t' read -r word _; do
    case $word in
      :files) compopt -o default ;;
      :folders) compopt -o dirnames ;;
      *) word=${word#"$kept"} && COMPREPLY+=("${word// /\\ }") ;;
    esac 2>/dev/null
  done < <("${1/#\~/$HOME}" completion --of "${words[@]:1}" 2>/dev/null)
  if [[ ${#COMPREPLY[@]} == 1 && ${COMPREPLY[0]} == *: ]]; then compopt -o nospace 2>/dev/null; fi
}
complete -F _dsys dsys
