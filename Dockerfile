# An image with Faultline, and with the tools for Python targets and for clusters in containers:
#
#   docker build -t faultline . && docker run --rm faultline test
ARG BASE=debian:13

FROM $BASE AS build
# After an upgrade the mirror has the sources of all libraries that go into the archive.
RUN apt-get update && apt-get upgrade -y
# The launcher takes GCC and CMake from conda-forge if Debian's are too old.
RUN apt-get install -y --no-install-recommends ca-certificates
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
COPY . /src
RUN /src/faultline package && mkdir /packages /opt/faultline && \
    cp /src/build/release/package/*.deb /src/build/release/package/*.tar.gz /packages && \
    tar -xzf /packages/*.tar.gz -C /opt/faultline --strip-components 1

FROM $BASE
RUN apt-get update && \
    apt-get install -y --no-install-recommends docker-cli iproute2 nftables python3 && \
    rm -rf /var/lib/apt/lists/*
COPY --from=build /opt/faultline /opt/faultline
RUN ln -s /opt/faultline/bin/faultline /usr/local/bin/faultline
WORKDIR /work
ENTRYPOINT ["faultline"]
