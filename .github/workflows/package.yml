# The packages of all systems: each can only be made on its own system. Each is started, and takes a backup. They are not published from here.
name: Packages

on:
  workflow_dispatch:
  push: { branches: [main], tags: ['v*'] }

permissions: { contents: read }

concurrency:
  group: package-${{ github.ref }}
  cancel-in-progress: true

jobs:
  package:
    strategy:
      fail-fast: false
      matrix: { os: [ubuntu-24.04, macos-latest, windows-latest] }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    defaults: { run: { shell: bash } }
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with: { node-version-file: .nvmrc, cache: npm }
      - run: npm ci
      - run: npm run dist

      # Ubuntu's limit on user namespaces stays on, as it is for users.
      - name: Install the .deb and take a backup
        if: runner.os == 'Linux'
        timeout-minutes: 20
        run: |
          sudo apt-get update && sudo apt-get install --yes xvfb ./out/*.deb
          conda create --yes --prefix "$RUNNER_TEMP/mongo" --override-channels --channel conda-forge mongodb=8.0
          MARSAD_MONGOD="$RUNNER_TEMP/mongo/bin/mongod" xvfb-run node test/packaged/first-backup.ts /opt/marsad/marsad-desktop
      - name: Install from the .dmg and take a backup
        if: runner.os == 'macOS'
        timeout-minutes: 20
        run: |
          hdiutil attach -nobrowse -mountpoint "$RUNNER_TEMP/dmg" out/*.dmg
          ditto "$RUNNER_TEMP/dmg/Marsad.app" /Applications/Marsad.app
          codesign --verify --deep --strict /Applications/Marsad.app
          brew tap mongodb/brew
          brew trust mongodb/brew
          brew install mongodb/brew/mongodb-community
          node test/packaged/first-backup.ts /Applications/Marsad.app/Contents/MacOS/Marsad --keystore
      # The image has mongod in its PATH.
      - name: Run the installer and take a backup
        if: runner.os == 'Windows'
        timeout-minutes: 20
        shell: pwsh
        run: |
          Start-Process -Wait (Get-Item out/*.exe).FullName -ArgumentList '/S', "/D=$env:RUNNER_TEMP\Marsad"
          node test/packaged/first-backup.ts "$env:RUNNER_TEMP\Marsad\Marsad.exe" --keystore

      - uses: actions/upload-artifact@v4
        if: ${{ !cancelled() }}
        with: { name: 'window-and-logs-${{ matrix.os }}', path: test-results/packaged, if-no-files-found: ignore }
      - uses: actions/upload-artifact@v4
        if: ${{ !cancelled() && (github.event_name == 'workflow_dispatch' || github.ref_type == 'tag') }}
        with:
          name: marsad-${{ matrix.os }}
          path: |
            out/SHA256SUMS
            out/*.deb
            out/*.tar.gz
            out/*.AppImage
            out/*.dmg
            out/*.zip
            out/*.exe
