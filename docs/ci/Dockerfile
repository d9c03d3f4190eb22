# An image with replisim and its scenarios, for docker run, Kubernetes and GitHub Actions.
#
#   docker build -f docs/ci/Dockerfile -t registry.example.com/replisim:0.6.0 .
#   docker run --rm registry.example.com/replisim:0.6.0 run pod-rotation
#
# The first stage makes the Debian package, the second installs it with the libraries that it asks for.
FROM debian:13-slim AS build
# With git the program knows its commit.
RUN apt-get update -q && apt-get install -y -q --no-install-recommends ca-certificates git
# Debian's GCC and CMake are too old, so the script installs them from conda-forge.
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
COPY . /src
RUN sh /src/sim/package/make.sh

FROM debian:13-slim
COPY --from=build /src/build/package/*.deb /tmp/
RUN apt-get update -q \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends \
        /tmp/replisim_*.deb gnuplot-nox sqlite3 \
    && rm -rf /tmp/*.deb /var/lib/apt/lists/* \
    && install -d -o 10001 -g 10001 /results
# An ordinary user, who may write to /results. The fuzzer keeps its corpus below HOME.
ENV HOME=/results
USER 10001:10001
WORKDIR /results
ENTRYPOINT ["replisim"]
CMD ["--help"]
