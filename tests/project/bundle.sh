#!/bin/bash
# Bundles a build as `pip install git+...` does, and runs the result outside the checkout.
#
#   tests/project/bundle.sh BUILD-FOLDER
set -Eeuo pipefail
trap 'echo "bundle: failed at line $LINENO: $BASH_COMMAND"' ERR
build=$(readlink -f "${1:?usage: tests/project/bundle.sh BUILD-FOLDER}")
tree=$(dirname "$(readlink -f "$0")")/../..
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
"$tree/tools/bundle" "$build" made
mv made moved

# Every library comes from the bundle. GCC has a libquadmath too, but the notices name Debian's.
moved/libexec/loader/faultline --list "$PWD/moved/libexec/faultline" > needed
grep '=> /' needed | grep -vF "$work/moved/" && exit 1
if [[ -e moved/lib/libquadmath.so.0 ]]; then
  grep -q '^libquadmath0: source gcc-' moved/licenses/SOURCES
  grep -q 'Lesser General Public' moved/licenses/libquadmath0
fi

moved/bin/faultline run etcd --load 20/s --out result > log
grep -q '<svg' result/report.html
moved/bin/faultline plot etcd --load 20/s --y p99 > log
[[ $(file plot.png) == *"PNG image data"* ]]
if [[ -e $build/tools/lib/faultline/python_bridge.so ]]; then
  cp "$tree/tests/project/one_copy.py" .
  moved/bin/faultline run one_copy --plugin one_copy.py --load 20/s --no-report > log
  grep -qi linearizable log
fi
echo "bundle: no problems"
