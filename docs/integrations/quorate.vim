" Add these lines to ~/.vimrc or ~/.config/nvim/init.vim. :QuorateLint checks the current buffer, saved or not, and fills
" the location list. The last line does so whenever you save a YAML file in a folder called playbooks or roles.
function! QuorateLint() abort
  let command = 'quorate lint - --format line --stdin-filename=' . shellescape(expand('%'))
  let lines = systemlist(command, getline(1, '$') + [''])
  call setloclist(0, [], ' ', {'lines': lines, 'efm': '%f:%l:%c: %t%*[a-z]: %m'})
  lwindow
endfunction
command! QuorateLint call QuorateLint()
autocmd BufWritePost */playbooks/*.yml,*/roles/*.yml QuorateLint
