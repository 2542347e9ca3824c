name: Faultline
description: Test the consistency of a replicated system while faults are injected
inputs:
  args:
    description: >-
      A command of faultline, such as `test --target ./mystore`; the action adds --junit and
      --summary if it has them. Without a command it only puts faultline into PATH.
    default: ""
  artifact:
    description: The name of the artifact with the results; the jobs of a matrix need one each
    default: faultline
  stop-after-minutes:
    description: >-
      The command is stopped so long after the job first used this action, and its results are
      uploaded. A time-out of the step or of the job would lose them. The default is 330 on GitHub's
      own runners, and no limit on others.
    default: ""
  upload-secrets:
    description: >-
      Whether the artifact keeps the Compose secrets and the values of variables that look like
      secrets. Without them a replay asks for them.
    default: "false"
runs:
  using: composite
  steps:
    # A release has the archive. For any other ref it is built once, and then kept in the cache.
    - id: download
      shell: bash
      run: '"$GITHUB_ACTION_PATH/packaging/action.sh" download'
      env:
        REPOSITORY: ${{ github.action_repository }}
        REF: ${{ github.action_ref }}

    - id: cache
      if: steps.download.outputs.key != ''
      uses: actions/cache/restore@v6
      with:
        path: ${{ runner.temp }}/faultline/archive.tar.gz
        key: ${{ steps.download.outputs.key }}

    - shell: bash
      run: '"$GITHUB_ACTION_PATH/packaging/action.sh" install'

    # It is saved before the test, which may fail.
    - if: steps.download.outputs.key != '' && steps.cache.outputs.cache-hit != 'true'
      uses: actions/cache/save@v6
      with:
        path: ${{ runner.temp }}/faultline/archive.tar.gz
        key: ${{ steps.download.outputs.key }}

    - if: inputs.args != ''
      shell: bash
      run: '"$GITHUB_ACTION_PATH/packaging/action.sh" run'
      env:
        ARGS: ${{ inputs.args }}
        STOP_AFTER_MINUTES: ${{ inputs.stop-after-minutes }}

    # If this fails, there is nothing to upload.
    - if: always() && inputs.args != ''
      shell: bash
      run: '"$GITHUB_ACTION_PATH/packaging/action.sh" export'
      env:
        UPLOAD_SECRETS: ${{ inputs.upload-secrets }}

    - if: always() && inputs.args != ''
      uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.artifact }}
        path: ${{ runner.temp }}/faultline/artifact
        overwrite: true  # A job that is run again has the same name for it.
