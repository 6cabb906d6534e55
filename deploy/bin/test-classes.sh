# shellcheck shell=bash
# Sourced by deploy/bin/test: deletes the class files that a build must not reuse. Runs in the root of the checkout.

# Lists the sources as of the last call of delete_outdated_classes, and has that call's time.
known_sources=.cartwheel/known-sources

# After any edit Maven compiles either the whole module, or only the edited files, whose users then keep old constants
# and signatures. This deletes the classes of changed sources and all classes that refer to them, for the second mode.
delete_outdated_classes() {
  local changed class
  mkdir -p .cartwheel && find ./*/src -path '*/java/*.java' | sort >"$known_sources.new" || return
  if [ -f "$known_sources" ]; then
    changed="$(
      find ./*/src -path '*/java/*.java' -newer "$known_sources"
      comm -23 "$known_sources" "$known_sources.new"
    )"
    [ -z "$changed" ] || classes_referring_to "$changed" | while IFS= read -r class; do
      # Without its list of inputs, the next ordinary build compiles the whole module. That also covers a class which
      # uses a changed member only through a subclass.
      rm -f "$class.class" "$class"\$*.class "${class%%/target/*}"/target/maven-status/*/*/*/inputFiles.lst \
        .cartwheel/*.class-path
    done
  else
    rm -rf ./*/target/test-classes
  fi
  mv "$known_sources.new" "$known_sources"
}

# Prints the paths of top-level classes, without suffix. A class file names itself, and the origins of its constants.
classes_referring_to() { # paths of sources, one per line
  local names
  # Without the first part of the package, which is no word of its own in a descriptor such as Lio/cartwheel/Key;.
  names="$(sed 's|.*/java/[^/]*/||; s|\.java$||' <<<"$1")"
  LC_ALL=C grep -rlswF -f /dev/stdin --include='*.class' ./*/target/{classes,test-classes} <<<"$names" |
    sed 's|\.class$||; s|\$.*||' | sort -u
}

# Error Prone sees only what is compiled, so the checks cannot reuse classes from a build without them.
delete_unchecked_classes() {
  local classes
  for classes in ./*/target/{classes,test-classes}; do
    if [ ! -f "$classes.checked" ] ||
      [ -n "$(find pom.xml "$classes" \( -name pom.xml -o -name '*.class' \) -newer "$classes.checked" 2>&1)" ]; then
      rm -rf "$classes" "$classes.checked"
    fi
  done
}

mark_classes_checked() {
  local classes
  for classes in ./*/target/{classes,test-classes}; do
    [ ! -d "$classes" ] || touch "$classes.checked"
  done
}
