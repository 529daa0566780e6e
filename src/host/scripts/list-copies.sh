# shellcheck shell=sh
# Lists the off-site copies in the rclone remote `$1`: a line `SIZE NAME` for each, the line `== side files`, and all side
# files. It uses the configuration `$2` if that file exists.
command -v rclone > /dev/null || { echo 'rclone is not installed' >&2; exit 127; }
[ ! -f "$2" ] || export RCLONE_CONFIG="$2"
set -- --max-depth 1 --quiet --contimeout 10s --timeout 30s --low-level-retries 2 --retries 1 -- "$1"
rclone lsf --files-only --format sp --separator ' ' --include '*.tar.gz.age' "$@" || exit
echo '== side files'
rclone cat --head 2000 --include '*.history' "$@"
