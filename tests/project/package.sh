#!/bin/bash
# The Debian package: builds it, lets dpkg install it where nothing else is but what it depends on,
# runs scenarios there, a report included, and removes it again. This machine's own packages and
# their list stay as they are. Prints what is wrong, and fails if anything is.
#
#   tests/project/package.sh BUILD-FOLDER
set -uo pipefail
build=$(readlink -f "${1:?usage: tests/project/package.sh BUILD-FOLDER}")
if (( $(id -u) != 0 )); then  # only root installs packages, and makes folders the root of a program
  if ! unshare --map-root-user true; then
    echo "package: this user may not act as root in a namespace of its own: run this as root"
    exit 1
  fi
  exec unshare --map-root-user "$0" "$build"
fi
tests=$(dirname "$(readlink -f "$0")")/..
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2
PATH=$PATH:/usr/sbin:/sbin

problems=0
complain() {
  printf 'package: %s\n' "$*"
  problems=$((problems + 1))
}
# needed_by NAME...: the installed packages of these names, and all that they depend on.
needed_by() {
  local -A known
  local name
  while (( $# > 0 )); do
    name=$1
    shift
    if [[ ${known[$name]:-} ]] || ! dpkg-query --status "$name" > /dev/null 2>&1; then continue; fi
    known[$name]=yes
    # shellcheck disable=SC2046
    set -- "$@" $(dpkg-query --show --showformat='${Depends},${Pre-Depends}' "$name" | names)
  done
  printf '%s\n' "${!known[@]}"
}
# Of "libc6 (>= 2.34), debconf | cdebconf": all, in case that they are there.
names() { tr ',|' '\n' | sed 's/[(:].*//'; }

"$tests/../tools/package" --deb "$build" "$work" > log 2>&1 ||
  { cat log; complain "tools/package fails"; exit 1; }
package=$(echo "$work"/*.deb)
[[ $package == "$work"/faultline_*_$(dpkg --print-architecture).deb ]] || complain "is $package"
for name in nodejs librsvg2-bin fonts-liberation fonts-dejavu-core; do
  [[ $(dpkg-deb -f "$package" Recommends) == *$name* ]] || complain "does not recommend $name"
done

# A Debian of its own: what the package says that it needs, a shell and ldconfig for its scripts.
mkdir -p root/{etc,tmp,proc/self} root/var/lib/dpkg/{info,updates}
ln -s /usr/bin/faultline root/proc/self/exe  # from which programs find what lies beside them
# shellcheck disable=SC2046
mapfile -t needed < <(needed_by dash libc-bin $(dpkg-deb -f "$package" Depends | names))
dpkg-query --status "${needed[@]}" > root/var/lib/dpkg/status
dpkg-query --listfiles "${needed[@]}" | grep -oP '^/\K(s?bin|lib|lib64|usr)/.*' | sort -u |
  tar -C / -c --no-recursion -T - | tar -C root -x --no-same-owner
# From Debian 13 on, packages have all their files under /usr, and base-files links to it.
for folder in bin sbin lib lib64; do [[ -e root/$folder ]] || ln -s usr/$folder root/$folder; done

installed=(dpkg --root="$work/root")
"${installed[@]}" --install "$package" > log 2>&1 ||
  { grep -v '^dpkg: warning' log; complain "cannot be installed"; exit 1; }
for file in bin/faultline include/faultline/{model/plugin.hpp,headers_digest.hpp} \
            share/{man/man1/faultline.1,bash-completion/completions/faultline} \
            share/doc/faultline/{NOTICE,SOURCES,robin-map-dev,gcc} \
            share/zsh/{site-functions,vendor-completions}/_faultline \
            share/faultline/{docs/reference/input/scenarios.md,scenarios/README.md} \
            share/faultline/lab/{server/main.mjs,node_modules/express/LICENSE} \
            share/faultline/report/{report.mjs,node_modules/vega/LICENSE}; do
  [[ -s root/usr/$file ]] || complain "has no /usr/$file"
done
"${installed[@]}" --listfiles faultline > files 2> log
grep -q '/faultlineConfig.cmake$' files || complain "has no package for CMake"
if grep -vE '^/([.]|usr(/.*)?)$' files; then complain "puts files outside of /usr"; fi
mapfile -t its < <(sed -n 's,^/usr/,root/usr/,p' files)
if find "${its[@]}" -maxdepth 0 -perm /022 ! -type l | grep .; then
  complain "has files that anybody may write"
fi
if find "${its[@]}" -maxdepth 0 -xtype l | grep .; then complain "has dangling links"; fi
mapfile -t pages < <(find root/usr/share/faultline -name node_modules -prune -o -name '*.md' -print)
dead=$(node "$tests/project/links.mjs" "${pages[@]}" 2>&1)
[[ -z $dead ]] || complain "has pages with dead links: $dead"

# Without transfers, and with some.
scenario=/usr/share/faultline/scenarios/cap/quorum-ap.json
for threshold in 1MB 1KB; do
  chroot root faultline run $scenario --set /network/bulk_threshold=$threshold > log 2>&1 ||
    complain "its program fails with what the package depends on: $(< log)"
done
chroot root faultline init etcd --out /tmp/etcd.json > log 2>&1 || complain "init fails: $(< log)"
if [[ -e $build/tools/lib/faultline/python_bridge.so ]]; then
  chroot root faultline run mine --plugin /usr/share/faultline/starters/mine.py > log 2>&1 ||
    complain "cannot run a model in Python: $(< log)"
fi
for generated in "man:man/man1/faultline.1" "completion zsh:zsh/vendor-completions/_faultline" \
                 "completion bash:bash-completion/completions/faultline"; do
  # shellcheck disable=SC2086
  chroot root faultline ${generated%:*} | cmp -s - "root/usr/share/${generated#*:}" ||
    complain "/usr/share/${generated#*:} is not what its program prints"
done
# Reports are drawn by node, which this machine has.
root/usr/bin/faultline run root$scenario --out result > log 2>&1 ||
  complain "its program fails: $(< log)"
[[ -s result/report.html ]] || complain "its program draws no report"
# The README's commands work outside the checkout.
mapfile -t commands < <(grep -E '^faultline (run|compare|cap|lessons) ' \
  root/usr/share/faultline/README.md)
(( ${#commands[@]} > 0 )) || complain "its README shows no command"
mapfile -t -O "${#commands[@]}" commands < <(grep -v '^#' "$tests/project/installed_commands.txt")
for command in "${commands[@]}"; do
  # shellcheck disable=SC2086
  BROWSER=true TMPDIR=$work root/usr/bin/$command > log 2>&1 || complain "$command fails: $(< log)"
done
root/usr/bin/faultline report result --chart architecture > log 2>&1 ||
  complain "its program exports no image: $(< log)"
FAULTLINE=root/usr/bin/faultline node "$tests/tools/lab/installed.mjs" > log 2>&1 ||
  complain "its lab fails: $(< log)"
if grep -m1 playwright files; then complain "has a library that only tests need"; fi

"${installed[@]}" --purge faultline > log 2>&1 || complain "cannot be removed: $(< log)"
if find "${its[@]}" -maxdepth 0 ! -type d 2> /dev/null | grep .; then
  complain "leaves files when it is removed"
fi

if (( problems > 0 )); then
  echo "package: $problems problems"
  exit 1
fi
echo "package: no problems"
