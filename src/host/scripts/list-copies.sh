# shellcheck shell=sh
# Lists the off-site copies in the rclone remote `$1` whose names without their ending match `$3`: a line `SIZE NAME` for
# each, the line `== side files`, and their side files. It uses the configuration `$2` if that file exists. It follows
# on-exit.sh.
command -v rclone > /dev/null || { echo 'rclone is not installed' >&2; exit 127; }
[ ! -f "$2" ] || export RCLONE_CONFIG="$2"
names=$3
set -- --max-depth 1 --quiet --contimeout 10s --timeout 30s --low-level-retries 2 --retries 1 -- "$1"
rclone lsf --files-only --format sp --separator ' ' --include "$names.tar.gz.age" "$@" || exit
echo '== side files'
side=$(mktemp -d) || exit
# shellcheck disable=SC2016 # It is expanded at the end.
on_exit 'rm -rf -- "$side"'
# There may be thousands. One that cannot be read leaves only its own copy without a side file.
rclone copy --transfers 64 --checkers 64 --max-size 2k --include "$names.history" "$@" "$side"
find "$side" -type f -exec awk 'FNR <= 20 { print substr($0, 1, 300) }' {} +
