# The logic is in .ci/run and .ci/windows, so that it also runs outside GitHub: see docs/internals/testing/ci.md.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

env:
  DOTNET_NOLOGO: 1
  DOTNET_CLI_TELEMETRY_OPTOUT: 1

jobs:
  plan:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.plan.outputs.parts }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      # A nightly or manual run has no base commit, and neither has the first push.
      - id: plan
        shell: bash
        env:
          BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
        run: |
          if git cat-file -e "$BASE^{commit}" 2>/dev/null; then tier=(--changed "$BASE"); else tier=(--all); fi
          parts=$(.ci/run --plan "${tier[@]}" | jq -Rnc '[inputs] - ["build"]')
          echo "parts=$parts" >>"$GITHUB_OUTPUT"

  # .ci/run needs Debian and root, with FUSE, loop devices and network namespaces.
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: debian:13
      options: --privileged --init --volume /dev:/dev
    steps:
      - run: apt-get update -q && apt-get install -q -y ca-certificates curl git libicu76 procps python3 zstd
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      # A tar file keeps the hard links and modes.
      - run: .ci/run precompile && tar --zstd -cf build.tar.zst artifacts/bin artifacts/obj artifacts/precompiled
      - uses: actions/upload-artifact@v4
        with:
          name: build
          path: build.tar.zst
          compression-level: 0
          retention-days: 1

  # Advisories appear without a commit, so they fail only the nightly run.
  audit:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: dotnet restore ScoutFs.Windows.sln -p:NuGetAudit=true -p:NuGetAuditMode=all

  linux:
    needs: [plan, build]
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.plan.outputs.parts) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: debian:13
      options: --privileged --init --volume /dev:/dev
    steps:
      - run: apt-get update -q && apt-get install -q -y ca-certificates curl git libicu76 procps python3 zstd
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - uses: actions/download-artifact@v5
        with:
          name: build
      # With one time after that of the checkout, MSBuild takes all outputs for current.
      - run: >
          dotnet restore ScoutFs.Windows.sln && tar --zstd -xf build.tar.zst && rm build.tar.zst &&
          find artifacts -exec touch -d "@$(date +%s)" {} +
      - run: .ci/run --built ${{ matrix.part }}
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: linux-${{ matrix.part }}
          path: |
            artifacts/ci
            artifacts/results

  package-wixl:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: sudo apt-get update -q && sudo apt-get install -q -y wixl msitools
      - run: dotnet run build.cs msi
      - run: artifacts/bin/ScoutFs.Installer/release/ScoutFs.Installer artifacts/msi artifacts/msi/new.msi 99.0.0
      - uses: actions/upload-artifact@v4
        with:
          name: package-wixl
          path: artifacts/msi/*.msi

  package-wix:
    runs-on: windows-2025
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: .ci\windows\Build-Package.ps1
        shell: powershell
        # Only builds of main are signed, and only if the repository has these secrets.
        env:
          SCOUTFS_SIGN_PFX_BASE64: ${{ github.event_name == 'push' && secrets.SIGN_PFX_BASE64 || '' }}
          SCOUTFS_SIGN_PFX_PASSWORD: ${{ github.event_name == 'push' && secrets.SIGN_PFX_PASSWORD || '' }}
          SCOUTFS_SIGN_TIMESTAMP_URL: ${{ vars.SIGN_TIMESTAMP_URL }}
      - uses: actions/upload-artifact@v4
        with:
          name: package-wix
          path: artifacts/msi/*.msi
      - run: .ci\windows\Build-Package.ps1 -Validate
        shell: powershell

  windows-tests:
    runs-on: windows-2025
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: dotnet run build.cs test
      - run: dotnet run build.cs test-system
        if: ${{ !cancelled() }}

  windows:
    needs: [package-wix, package-wixl]
    # A package that fails validation is still worth testing.
    if: ${{ !cancelled() }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: windows-2025, package: wix, winfsp: '2.2', sector: 512, skip: '' }
          # WinFsp's suite is that of 2.2, and tests fixes that 2.1 lacks.
          # Only one host runs Defender, to show its effect.
          - { os: windows-2022, package: wixl, winfsp: '2.1', sector: 4096, skip: 'winfsp-tests,defender' }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v5
        with:
          name: package-${{ matrix.package }}
          path: artifacts/msi
      - shell: powershell
        run: >
          .ci\windows\Test-Windows.ps1 -DisposableMachine
          -Package artifacts\msi\ScoutFs.msi -NewerPackage artifacts\msi\new.msi
          -WinFsp ${{ matrix.winfsp }} -SectorBytes ${{ matrix.sector }} -Skip '${{ matrix.skip }}'
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: windows-${{ matrix.package }}
          path: artifacts/windows

  images:
    needs: windows
    if: ${{ !cancelled() }}
    strategy:
      fail-fast: false
      matrix:
        package: [wix, wixl]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - uses: actions/download-artifact@v5
        with:
          name: windows-${{ matrix.package }}
          path: artifacts/windows
      - run: dotnet build Admin/ScoutFs.Cli -c Release
      - run: .ci/windows/check-images artifacts/bin/ScoutFs.Cli/release/scoutfs artifacts/windows
