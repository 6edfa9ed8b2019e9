# Tab for dsys in fish. The program says what could come next.
function __dsys_complete
    set -l words (commandline -opc)
    set -l begun (commandline -ct)
    set -l program (string replace -r '^~' $HOME -- $words[1])
    set -e words[1]
    command -q $program; or return
    set -l lines (command $program completion --of $words "$begun" 2>/dev/null)
    switch "$lines"
        case :files
            __fish_complete_path "$begun"
        case :folders
            __fish_complete_directories "$begun"
        case '*'
            string join \n -- $lines
    end
end
complete -c dsys -f -a '(__dsys_complete)'
