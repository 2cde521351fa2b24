# Grades a student's project after each push. Copy this file to .github/workflows/ in the template
# repository, and set the Actions variable FAULTLAB_URL to the address of your course's tarball.
name: grade

on: [push, workflow_dispatch]

permissions:
  contents: read

jobs:
  grade:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Install Faultlab
        env:
          FAULTLAB_URL: ${{ vars.FAULTLAB_URL }}
        run: |
          curl --fail --location --output "$RUNNER_TEMP/faultlab.tgz" "${FAULTLAB_URL:?is not set}"
          npm install --global "$RUNNER_TEMP/faultlab.tgz"
      - run: npm install
      - run: faultlab grade . --lab 2 --reporter github --reporter junit=results.xml --csv grade.csv
      # Without this step, a part that is missing would not fail, because its tests do not run.
      - name: Require the full score
        run: |
          python3 -c "
          import csv, sys
          score = next(csv.DictReader(open('grade.csv', encoding='utf-8-sig')))['score']
          sys.exit(None if score == '100' else f'The score is {score} of 100.')"
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: results
          path: results.xml
