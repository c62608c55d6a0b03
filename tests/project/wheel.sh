#!/bin/bash
# The wheel of tools/package in a fresh virtual environment: the command, a model and the notebook.
# The installation is read-only. If root installs it, another user runs it.
#
#   tests/project/wheel.sh BUILD-FOLDER
set -Eeuo pipefail
trap 'echo "wheel: failed at line $LINENO: $BASH_COMMAND"' ERR
build=$(readlink -f "${1:?usage: tests/project/wheel.sh BUILD-FOLDER}")
tree=$(dirname "$(readlink -f "$0")")/../..
python=$tree/.venv/bin/python
if ! hash micromamba ||
   [[ $(ldd "$build/tools/faultline/faultline") != *libsimgrid.so.3.32* ]]; then
  echo "wheel: skipped: needs micromamba and SimGrid 3.32 (docs/internals/packaging.md)"
  exit 77
fi
work=$(mktemp -d)
trap 'chmod -R u+w "$work"; rm -rf "$work"' EXIT
cd "$work"
umask 022
wheel=$("$tree/tools/package" --wheel "$build" .)
(( $(stat -c %s "$wheel") < 100000000 ))
"$python" -m twine check --strict "$wheel"

"$python" -m venv venv
venv/bin/pip install -q --no-index "$wheel"
bundle=$(echo venv/lib/*/site-packages/faultline/_bundle)
chmod -R a-w "${bundle%/*}"
export HOME=$work
user=()
if (( $(id -u) == 0 )); then
  chown 65534 .
  user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
fi

"$tree/tests/project/libraries.sh" "$bundle"
grep -q 'uses SimGrid' "$bundle/licenses/NOTICE"

# The tag is true if every library and symbol version resolves inside the bundle, and no file asks
# for a newer kernel than CentOS 7's 3.10, or for more than the baseline processor.
[[ $wheel == *-py3-none-manylinux_2_17_$(uname -m).whl ]]
loader=$bundle/libexec/loader/faultline
find "$bundle" -type f -exec awk '/^\177ELF/ {print FILENAME} {nextfile}' {} + > binaries
grep -q libexec/node binaries
grep -vxF "$loader" binaries | xargs -n 1 \
  "$loader" --library-path "$bundle/lib:$bundle/lib/faultline" --list > needed
grep '=>' needed | grep -v '=> .*/_bundle/' && exit 1
xargs readelf --notes < binaries > notes 2> log
[[ $({ echo 3.10.0; grep -oP 'Linux, ABI: \K.*' notes; } | sort -V | tail -1) == 3.10.0 ]]
grep 'ISA needed:.*x86-64-v' notes && exit 1

# A model uses the wheel's standard library and the environment's packages.
cat "$tree/tests/project/one_copy.py" - > mine.py <<'END'
import pip
assert "/venv/" in pip.__file__ and "/_bundle/" in hashlib.__file__
END
"${user[@]}" venv/bin/faultline run mine --plugin mine.py --load 20/s --no-report > log
grep -qi linearizable log
"${user[@]}" venv/bin/faultline plot etcd --load 20/s --y p99 > log 2>&1
[[ $(file plot.png) == *"PNG image data"* ]]
mapfile -t commands < <(grep -E '^faultline (run|compare|cap|lessons) ' "$tree/README.md")
(( ${#commands[@]} > 0 ))
mapfile -t -O "${#commands[@]}" commands \
  < <(grep -v '^#' "$tree/tests/project/installed_commands.txt")
for command in "${commands[@]}"; do
  # shellcheck disable=SC2086
  BROWSER=true TMPDIR=$work "${user[@]}" venv/bin/$command > log 2>&1 || { cat log; false; }
done
[[ $(find . -name report.html -not -path './venv/*') ]]
# The lab starts the program again.
cp "$tree"/tests/tools/lab/{installed,lab}.mjs .
FAULTLINE=$PWD/$bundle/bin/faultline "${user[@]}" "$bundle/libexec/path/node" installed.mjs
venv/bin/python -c 'import faultline
faultline.run("etcd", load=20, no_report=True).timeseries' 2> log && exit 1
grep -q 'pip install pandas' log

# The checkout's pandas and Jupyter join the environment.
echo "$tree"/.venv/lib/*/site-packages > "${bundle%/faultline/*}/checkout.pth"
venv/bin/python -m ipykernel install --sys-prefix --name wheel > log 2>&1
venv/bin/python - "$tree/docs/guides/cp-or-ap.ipynb" <<'END'
import sys, nbclient, nbformat
notebook = nbclient.execute(nbformat.read(sys.argv[1], 4), kernel_name="wheel")
shown = [output["data"].get("text/html", "") for cell in notebook.cells
         for output in cell.get("outputs", []) if "data" in output]
assert ["<img" in each for each in shown] == [True, True, False, False], len(shown)
assert ["<table" in each for each in shown] == [False, False, True, True]
END
echo "wheel: no problems"
