# shellcheck shell=bash
# Sourced by deploy/bin/test after test-tools.sh: lints what is not Java. Runs in the root of the checkout.

# Sets files: those that match, but for the ones in .ci/lint-exempt. Fails if there is none.
find_files() { # expression of find...
  local file
  files=()
  while IFS= read -r file; do files+=("$file"); done < <(
    find . \( -name .git -o -name .cartwheel -o -name target -o -name node_modules \) -prune -o -type f \( "$@" \) \
      -size +0 -print | sed 's|^\./||' | grep -vxFf .ci/lint-exempt
  )
  [ ${#files[@]} -gt 0 ]
}

# A linter is needed only once there is a file for it.
check_linters() {
  local files
  has shellcheck || require ShellCheck shellcheck
  has npm || require npm npm
  has flake8 || ! find_files -name '*.py' || require Flake8 flake8
  has rubocop || ! find_files -name '*.rb' || require RuboCop rubocop
  has phpcs || ! find_files -name '*.php' || require PHP_CodeSniffer php-codesniffer
}

lint_scripts() {
  local files browser=deploy/src/test/browser status=0
  if find_files -name '*.sh' -o ! -name '*.*' -exec awk '{ exit !/^#!.*[\/ ](ba|da)?sh( |$)/ }' {} \;; then
    shellcheck --external-sources --source-path=SCRIPTDIR "${files[@]}" || status=1
  fi
  if find_files \( -path '*/src/test/*' -o -path './deploy/site/*' \) \( -name '*.js' -o -name '*.[cm]js' \); then
    "$browser/node_modules/.bin/biome" lint --config-path="$browser" --error-on-warnings "${files[@]}" || status=1
  fi
  if find_files -name '*.py'; then
    flake8 --max-line-length=120 "${files[@]}" || status=1
  fi
  if find_files -name '*.rb'; then
    rubocop --lint --disable-pending-cops --format quiet "${files[@]}" || status=1
  fi
  if find_files -name '*.php'; then
    phpcs -n --standard=PSR12 "${files[@]}" || status=1
  fi
  npm run --silent --prefix "$browser" check || status=1
  return "$status"
}
