name: replisim check
description: Checks whether Kubernetes manifests of Arc lose data or serve incomplete results, and comments on the pull request.

inputs:
  manifests:
    description: Rendered manifests, as files or directories, one on each line.
    required: true
  from:
    description: The rendered manifests of the base branch, in the same form. Only what the pull request makes worse then fails.
    default: ""
  scenarios:
    description: A folder of your own scenarios, which a gate does not need. With `from`, the pull request's scenarios run on both sides' manifests, and none may become worse. Otherwise no run may fail.
    default: ""
  options:
    description: Options of `replisim check`, such as `--data 500GiB --writes 50/s`. They are split at white space, and cannot be quoted.
    default: ""
  baseline:
    description: The check.json of an earlier run, instead of `from`. While this file does not exist, every finding counts as new.
    default: ""
  budget:
    description: The check stops after this time, and reports what it has found. It includes the scenarios. Keep it below the time limit of the job.
    default: 20m
  name:
    description: Tells several checks of one pull request apart. The comment, the artifact and its directory are replisim-NAME.
    default: check
  tarball:
    description: The URL or path of a tarball of replisim, of the same release as the action. Without it, the action builds replisim and caches the result.
    default: ""
  sha256:
    description: The SHA-256 checksum of the tarball. It is required with `tarball`.
    default: ""
  comment:
    description: Whether to comment on the pull request. That needs the permission `pull-requests` with `write`.
    default: "true"
  token:
    description: The token for the comment.
    default: ${{ github.token }}

outputs:
  exit-code:
    description: The exit code of `replisim check`, or 1 for replisim.toml or a file of `--config` that may be edited; empty if nothing ran.
    value: ${{ steps.check.outputs.exit-code }}
  directory:
    description: The directory with check.json, junit.xml, index.html, the patches, and the databases of the scenarios.
    value: ${{ steps.check.outputs.directory }}

runs:
  using: composite
  steps:
    - id: prepare
      shell: bash
      env:
        INPUT_NAME: ${{ inputs.name }}
        INPUT_SHA256: ${{ inputs.sha256 }}
        INPUT_COMMENT: ${{ inputs.comment }}
        GH_TOKEN: ${{ inputs.token }}
        GH_ENTERPRISE_TOKEN: ${{ inputs.token }}
        PULL_NUMBER: ${{ github.event.pull_request.number }}
        PULL_COMMIT: ${{ github.event.pull_request.head.sha }}
      run: bash "$GITHUB_ACTION_PATH/steps.sh" prepare
    - if: inputs.tarball != ''
      shell: bash
      env:
        INPUT_TARBALL: ${{ inputs.tarball }}
        INPUT_SHA256: ${{ inputs.sha256 }}
      run: bash "$GITHUB_ACTION_PATH/steps.sh" unpack
    - id: restore
      if: inputs.tarball == ''
      uses: actions/cache/restore@v6
      with:
        path: ${{ steps.prepare.outputs.program }}
        key: ${{ steps.prepare.outputs.key }}
    # The build takes GCC and CMake from conda-forge if the system's are too old.
    - if: inputs.tarball == '' && steps.restore.outputs.cache-hit != 'true'
      uses: mamba-org/setup-micromamba@v3
      with:
        micromamba-binary-path: ${{ runner.temp }}/replisim-micromamba/micromamba
        init-shell: none
    - if: inputs.tarball == '' && steps.restore.outputs.cache-hit != 'true'
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/steps.sh" build
    # The program is saved before the check, because a job that fails saves no cache at its end.
    - if: inputs.tarball == '' && steps.restore.outputs.cache-hit != 'true'
      uses: actions/cache/save@v6
      with:
        path: ${{ steps.prepare.outputs.program }}
        key: ${{ steps.prepare.outputs.key }}
    # GitHub never changes a cache, so each job saves its runs under a new key, and restores the newest of its event.
    # It prefers a pull request's own cache to a newer one of the base branch, so that of the last push is restored too.
    - if: github.event_name != 'push' && github.event_name != 'schedule'
      uses: actions/cache/restore@v6
      with:
        path: ${{ steps.prepare.outputs.runs }}
        key: ${{ steps.prepare.outputs.runs-prefix }}/push/${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: ${{ steps.prepare.outputs.runs-prefix }}/push/
    # A cache can be restored only to the path from which it was saved.
    - shell: bash
      env:
        INPUT_NAME: ${{ inputs.name }}
      run: bash "$GITHUB_ACTION_PATH/steps.sh" set-aside
    - uses: actions/cache/restore@v6
      with:
        path: ${{ steps.prepare.outputs.runs }}
        key: ${{ steps.prepare.outputs.runs-prefix }}/${{ github.event_name }}/${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: ${{ steps.prepare.outputs.runs-prefix }}/${{ github.event_name }}/
    - id: check
      shell: bash
      env:
        INPUT_NAME: ${{ inputs.name }}
        INPUT_MANIFESTS: ${{ inputs.manifests }}
        INPUT_FROM: ${{ inputs.from }}
        INPUT_SCENARIOS: ${{ inputs.scenarios }}
        INPUT_OPTIONS: ${{ inputs.options }}
        PULL_BODY: ${{ github.event.pull_request.body }}
        INPUT_BUDGET: ${{ inputs.budget }}
        INPUT_BASELINE: ${{ inputs.baseline }}
        INPUT_TARBALL: ${{ inputs.tarball }}
      run: bash "$GITHUB_ACTION_PATH/steps.sh" check
    - if: ${{ !cancelled() && inputs.comment == 'true' && github.event.pull_request.number }}
      shell: bash
      env:
        INPUT_NAME: ${{ inputs.name }}
        GH_TOKEN: ${{ inputs.token }}
        GH_ENTERPRISE_TOKEN: ${{ inputs.token }}
        PULL_NUMBER: ${{ github.event.pull_request.number }}
        PULL_COMMIT: ${{ github.event.pull_request.head.sha }}
      run: bash "$GITHUB_ACTION_PATH/steps.sh" comment
    - if: ${{ !cancelled() && steps.check.outputs.exit-code != '' }}
      uses: actions/cache/save@v6
      with:
        path: ${{ steps.prepare.outputs.runs }}
        key: ${{ steps.prepare.outputs.runs-prefix }}/${{ github.event_name }}/${{ github.run_id }}-${{ github.run_attempt }}
    # The directory has only what replisim wrote. The manifests stay out of it, because they may have Secrets.
    - if: ${{ !cancelled() && steps.check.outputs.directory }}
      uses: actions/upload-artifact@v7
      continue-on-error: true # A failed upload must not change the verdict.
      with:
        name: ${{ steps.check.outputs.directory }}
        path: ${{ steps.check.outputs.directory }}
        if-no-files-found: ignore
        overwrite: true
