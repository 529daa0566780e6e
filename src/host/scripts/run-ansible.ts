/** The exit status of `RUN_ANSIBLE` if the Ansible module's program has not been stored on the host yet. */
export const NO_PROGRAM = 97;
/** The exit status of `RUN_ANSIBLE` if the host has no Python, or lacks the requested interpreter. */
export const NO_PYTHON = 98;

/** Matches the absolute path of a Python interpreter. */
export const PYTHON_PATH = /^\/\S*python[\d.]*$/;

/**
 * Runs a module. The file at `path` holds its ID, a line of parameters, and the program. The program may be omitted
 * after the first time, because it is stored and removed with the run's records.
 *
 * Starting Python and loading the common imports takes longer than most modules run. So after those imports, a program
 * calls `ansible_ready`, which leaves a process behind that forks for each later module on this channel. Each fork
 * adopts the requesting shell's output, directory, umask and process group, through which it can be killed. If the
 * environment differs, a new Python starts. The process ends with the channel, or when the records are removed.
 *
 * Freeing all objects at its end would cost a fork more than its module, because it must copy each page that it
 * touches. So it does only those parts of Python's shutdown that have an effect.
 */
const PYTHON = `
import os, sys
code, server, wanted, path = sys.argv[1:]
sys.argv[1:] = []
folder = os.path.dirname(path)

programs = {}

def load(name):
    kept = os.path.join(folder, name + ".ansible")
    if name not in programs and os.path.exists(kept):
        with open(kept, "rb") as program:
            programs[name] = compile(program.read(), "ansible_module", "exec")
    return programs.get(name)

def run(path):
    with open(path, "rb") as source:
        name = source.readline().decode("utf-8").strip()
        params = source.readline().decode("utf-8")
        program = source.read()
    if program:
        write(os.path.join(folder, name + ".ansible"), program)
    if not load(name):
        sys.exit(${NO_PROGRAM})
    exec(programs[name], {
        "__name__": "__main__", "ansible_folder": folder, "ansible_params": params, "ansible_ready": ready})

def write(path, content):
    part = open("%s.%d" % (path, os.getpid()), "wb")
    part.write(content)
    part.close()
    os.rename(part.name, path)

def has_channel():
    for name in os.listdir(folder) if os.path.isdir(folder) else []:
        if name.endswith(".driver") and os.path.isdir("/proc/" + name[:-7]):
            return True
    return False

def ready():
    if sys.version_info >= (3, 7) and not os.path.exists(server) and has_channel() and os.fork() == 0:
        serve()

def serve():
    import contextlib, gc, signal
    os.setpgid(0, 0)
    os.closerange(3, 256)
    for number in range(3):
        os.dup2(os.open(os.devnull, os.O_RDWR), number)
    requests, answers = fifo(server), fifo(server + ".answers")
    waiting = b""

    def check(*_):
        if not has_channel():
            os._exit(0)
        # The shell was killed and its fork lives on, as on storage that hangs. The next module starts another server.
        if not os.path.isdir(b"/proc/" + waiting):
            for name in (server + ".process", server + ".answers", server):
                os.unlink(name)
            os._exit(0)

    signal.signal(signal.SIGALRM, check)
    signal.setitimer(signal.ITIMER_REAL, 0.5, 0.5)
    write(server + ".process", b"%d %s\\n" % (os.getpid(), os.fsencode(wanted)))
    while True:
        client, mask, path = os.read(requests, 4096).rstrip(b"\\n").split(b" ", 2)
        with contextlib.suppress(OSError), open(path, "rb") as source:
            load(source.readline().decode("utf-8").strip())
        gc.freeze()
        os.write(answers, client + b" begun\\n")
        if os.fork() == 0:
            signal.setitimer(signal.ITIMER_REAL, 0)
            os.closerange(3, 256)
            work(int(client), int(mask, 8), os.fsdecode(path))
        waiting = client
        status = os.wait()[1]
        waiting = b""
        code = 128 + os.WTERMSIG(status) if os.WIFSIGNALED(status) else os.WEXITSTATUS(status)
        os.write(answers, client + b" %d\\n" % code)

def fifo(path):
    os.mkfifo(path)
    return os.open(path, os.O_RDWR)

def work(client, mask, path):
    try:
        replace(client, mask, path)
    except OSError:
        # Nothing has begun, so it can be asked for again.
        os._exit(${NO_PROGRAM})
    status = 0
    try:
        run(path)
    except SystemExit as end:
        status = end.code
    leave(status)

def leave(status):
    import atexit, gc, io
    if not isinstance(status, int) or ("threading" in sys.modules and sys.modules["threading"].active_count() > 1):
        sys.exit(status)
    atexit._run_exitfuncs()
    gc.collect()
    for stream in [one for one in gc.get_objects() if issubclass(type(one), io.IOBase)] + [sys.stdout, sys.stderr]:
        try:
            stream.flush()
        except (OSError, ValueError):
            pass
    os._exit(status)

def replace(client, mask, path):
    os.setpgid(0, os.getpgid(client))
    for number, given in ((1, 8), (2, 9)):
        os.dup2(os.open("/proc/%d/fd/%d" % (client, given), os.O_WRONLY | os.O_APPEND), number)
    os.chdir("/proc/%d/cwd" % client)
    os.umask(mask)
    given = open("/proc/%d/environ" % client, "rb").read().split(b"\\0")
    environment = dict(variable.split(b"=", 1) for variable in given if b"=" in variable)
    if comparable(environment) != comparable(os.environb):
        os.execve(sys.executable, [sys.executable, "-c", code, code, server, wanted, path], environment)

def comparable(environment):
    return dict((name, environment[name]) for name in environment if name not in (b"_", b"PWD", b"OLDPWD", b"SHLVL"))

run(path)
`;

import { namedScript } from './named-script.ts';

/**
 * Runs the module in the file `$1` with the Python `$2`, which may be empty. It works with every Python that Ansible's
 * modules support. If a fork server is alive, it runs the module; if that server dies, its unfinished work is killed.
 * The module writes to this shell's descriptors 8 and 9, because a redirection briefly changes 1 and 2. The answers
 * come through a FIFO, which ends with the server. It is first opened for writing too, so that opening cannot block.
 */
export const RUN_ANSIBLE = namedScript(
  'run-ansible',
  `
path=$1 wanted=$2
read -r stat < /proc/self/stat
set -- \${stat##*) }
server=\${path%/*}/ansible-$4
if read -r process python 2> /dev/null < "$server.process" && [ "$python" = "$wanted" ] && kill -0 "$process" 2> /dev/null; then
  exec 8>&1 9>&2 6<> "$server.answers" 7< "$server.answers" 6>&-
  echo "$$ $(umask) $path" 1<> "$server"
  begun=
  while read -r client state <&7; do
    [ "$client" = $$ ] || continue
    [ "$state" = begun ] || exit "$state"
    begun=1
  done
  exec 7<&-
  rm -f "$server" "$server".*
  [ -z "$begun" ] || kill -KILL 0
fi
code='${PYTHON}'
set -- /usr/bin/python3 /usr/libexec/platform-python python3 /usr/bin/python python
[ -z "$wanted" ] || set -- "$wanted"
for python; do
  command -v "$python" > /dev/null && exec "$python" -c "$code" "$code" "$server" "$wanted" "$path"
done
exit ${NO_PYTHON}`,
);
