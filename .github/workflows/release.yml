# Builds and checks everything that users install. On a tag it publishes these very files; started by hand, nothing.
# CONTRIBUTING.md lists the accounts and secrets.
name: release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
permissions:
  contents: read

jobs:
  names:
    runs-on: ubuntu-latest
    outputs:
      version: ${{ steps.read.outputs.version }}
      image: ${{ steps.read.outputs.image }}
      charts: ${{ steps.read.outputs.charts }}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      # Every other job waits for this one.
      - if: github.event_name == 'push'
        run: node tools/check-publishing.ts
      - id: read
        run: |
          version=$(jq -r .version package.json)
          if [[ $GITHUB_EVENT_NAME == push ]]; then
            [[ $GITHUB_REF_NAME == "v$version" ]] || { echo "the tag must be v$version, as in package.json"; exit 1; }
            grep -q "^## $version (" CHANGELOG.md || { echo "CHANGELOG.md has no date for $version"; exit 1; }
          fi
          jq -r --arg version "$version" '"version=\($version)", "image=\(.image)", "charts=\(.charts)"' publishing.json >> "$GITHUB_OUTPUT"

  linux:
    needs: names
    uses: ./.github/workflows/linux.yml
    with:
      all: true

  # Leaves the artifact `packages`.
  platforms:
    needs: names
    uses: ./.github/workflows/platforms.yml

  image:
    needs: names
    strategy:
      matrix:
        include:
          - { arch: amd64, os: ubuntu-latest }
          - { arch: arm64, os: ubuntu-24.04-arm }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    env:
      TAG: ${{ needs.names.outputs.image || 'chronik' }}:${{ needs.names.outputs.version }}-${{ matrix.arch }}
    steps:
      - uses: actions/checkout@v6
      - run: docker build --file deploy/Dockerfile --tag "$TAG" .
      - name: A record survives a kill, and SQL reads it
        run: |
          docker run --pull never --detach --name chronik "$TAG"
          ready() { timeout 60 sh -c 'until docker exec chronik chronik cluster info; do sleep 1; done'; }
          ready
          echo first | docker exec --interactive chronik chronik produce orders
          docker kill chronik
          docker start chronik
          ready
          docker exec chronik chronik sql 'select value from orders' | grep first
      - run: docker save --output "image-${{ matrix.arch }}.tar" "$TAG"
      - uses: actions/upload-artifact@v6
        with:
          name: image-${{ matrix.arch }}
          path: image-${{ matrix.arch }}.tar

  chart:
    needs: names
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: azure/setup-helm@v5
      # The job `linux` runs the checks, and nothing is published without it.
      - run: node tools/release.ts --unchecked --only chart
      - run: helm lint --strict --set security.secret=own release/chart/*.tgz
      - uses: actions/upload-artifact@v6
        with:
          name: chart
          path: release/chart

  # One job for each registry, so that a failed one can be run again alone.
  publish-npm:
    if: github.event_name == 'push'
    needs: [linux, platforms, image, chart]
    runs-on: ubuntu-latest
    environment: release
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: packages
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: npm publish ./*.tgz --provenance --access public

  publish-pypi:
    if: github.event_name == 'push'
    needs: [linux, platforms, image, chart]
    runs-on: ubuntu-latest
    environment: release
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: packages
      - run: mkdir dist && mv ./*.whl ./*.tar.gz dist
      - uses: pypa/gh-action-pypi-publish@release/v1
        with:
          skip-existing: true

  publish-maven:
    if: github.event_name == 'push'
    needs: [linux, platforms, image, chart]
    runs-on: ubuntu-latest
    environment: release
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
      - uses: actions/download-artifact@v7
        with:
          name: packages
          path: release
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - env:
          GPG_KEY: ${{ secrets.GPG_KEY }}
          GPG_PASSPHRASE: ${{ secrets.GPG_PASSPHRASE }}
        run: |
          gpg --batch --import <<< "$GPG_KEY"
          node tools/maven-bundle.ts release/maven bundle.zip
      - env:
          CENTRAL_TOKEN: ${{ secrets.CENTRAL_TOKEN }}
        run: |
          portal() {
            curl --fail-with-body --silent --show-error --request POST --header "Authorization: Bearer $CENTRAL_TOKEN" \
              "https://central.sonatype.com/api/v1/publisher/$1" "${@:2}"
          }
          id=$(portal 'upload?publishingType=AUTOMATIC' --form bundle=@bundle.zip)
          while sleep 20; do
            status=$(portal "status?id=$id")
            case $(jq -r .deploymentState <<< "$status") in
              PUBLISHED) exit 0 ;;
              FAILED) echo "$status"; exit 1 ;;
            esac
          done

  publish-image-and-chart:
    if: github.event_name == 'push'
    needs: [names, linux, platforms, image, chart]
    runs-on: ubuntu-latest
    environment: release
    permissions:
      packages: write
    env:
      IMAGE: ${{ needs.names.outputs.image }}
      CHARTS: ${{ needs.names.outputs.charts }}
      VERSION: ${{ needs.names.outputs.version }}
    steps:
      - uses: actions/download-artifact@v7
        with:
          pattern: "{image-*,chart}"
          merge-multiple: true
      - uses: azure/setup-helm@v5
      - env:
          REGISTRY_USER: ${{ secrets.REGISTRY_USER || github.actor }}
          REGISTRY_TOKEN: ${{ secrets.REGISTRY_TOKEN || github.token }}
        run: |
          docker login "${IMAGE%%/*}" --username "$REGISTRY_USER" --password-stdin <<< "$REGISTRY_TOKEN"
          helm registry login "${CHARTS%%/*}" --username "$REGISTRY_USER" --password-stdin <<< "$REGISTRY_TOKEN"
          for arch in amd64 arm64; do
            docker load --input "image-$arch.tar"
            docker push "$IMAGE:$VERSION-$arch"
          done
          docker buildx imagetools create --tag "$IMAGE:$VERSION" --tag "$IMAGE:latest" "$IMAGE:$VERSION"-{amd64,arm64}
          helm push ./*.tgz "oci://$CHARTS"
