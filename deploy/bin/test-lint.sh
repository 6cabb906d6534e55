# shellcheck shell=bash
# Sourced by deploy/bin/test after test-tools.sh: lints what is not Java. Runs in the root of the checkout.

# Sets files: those that match, but for the ones in .ci/lint-exempt. Fails if there is none.
find_files() { # expression of find...
  mapfile -t files < <(
    find . \( -name .git -o -name .cartwheel -o -name target -o -name node_modules \) -prune -o -type f \( "$@" \) \
      -size +0 -print | sed 's|^\./||' | grep -vxFf .ci/lint-exempt
  )
  [ ${#files[@]} -gt 0 ]
}

# A linter is installed only once there is a file for it.
lint_scripts() {
  local files browser=deploy/src/test/browser status=0
  if find_files -name '*.sh' -o ! -name '*.*' -exec awk '{ exit !/^#!.*[\/ ](ba|da)?sh( |$)/ }' {} \;; then
    shellcheck --external-sources --source-path=SCRIPTDIR "${files[@]}" || status=1
  fi
  if find_files \( -path '*/src/test/*' -o -path './deploy/site/*' \) \( -name '*.js' -o -name '*.[cm]js' \); then
    "$browser/node_modules/.bin/biome" lint --config-path="$browser" --error-on-warnings "${files[@]}" || status=1
  fi
  if find_files -name '*.py'; then
    has flake8 || apt_install "Flake8 is" flake8
    flake8 --max-line-length=120 "${files[@]}" || status=1
  fi
  if find_files -name '*.rb'; then
    has rubocop || apt_install "RuboCop is" rubocop
    rubocop --lint --disable-pending-cops --format quiet "${files[@]}" || status=1
  fi
  if find_files -name '*.php'; then
    has phpcs || apt_install "PHP_CodeSniffer is" php-codesniffer
    phpcs -n --standard=PSR12 "${files[@]}" || status=1
  fi
  return "$status"
}
