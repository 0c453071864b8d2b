# The image of a node: its program, the certificates of public authorities, and nothing else.
# deploy/docker/build prepares the folder that this is built from. With codecs that are
# libraries, BASE is a small Debian which that script makes; no registry is asked.
ARG BASE=scratch
FROM ${BASE}

COPY root /
# The data: a volume that is made here belongs to the user that the node runs as.
COPY --chown=7940:7940 data /var/lib/conclave

ENV CONCLAVE_DATA=/var/lib/conclave CONCLAVE_HTTP=0.0.0.0:8080
VOLUME /var/lib/conclave
USER 7940:7940

# SIP, the API, and what nodes say to one another: RPC, Raft, gossip. RTP has 20000-29999/udp,
# which is not named here: each published port starts a proxy. CONCLAVE_RTP=20000-20007 makes them eight.
EXPOSE 5060/udp 5060/tcp 5061/tcp 8080/tcp 7940/tcp 7941/tcp 7942/tcp 7942/udp 7943/tcp 7943/udp

# On SIGTERM a node gives its calls to the others of its site: let it have a minute (docker
# stop -t 60).
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=5s --timeout=4s --start-period=30s --retries=3 CMD ["/usr/bin/conclave", "nodes", "ready"]
ENTRYPOINT ["/usr/bin/conclave"]
CMD ["run"]
