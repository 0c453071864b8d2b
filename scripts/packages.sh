# shellcheck shell=bash
# The Debian packages that the tests need. scripts/test sources this file. Their Node.js is too old, so it is not among them.

needed=(sip-tester baresip baresip-ffmpeg linphone-cli zbar-tools ffmpeg sox flite espeak-ng postgresql pgbouncer freeradius kamailio
	kamailio-tls-modules rtpengine-daemon coturn python3-aiosmtpd prometheus iproute2 nftables jq g++ libopus0 libspeex1 libbcg729-0
	libspandsp-dev nginx-light pebble tshark sngrep)
# Releases differ in these. One is needed.
libavcodec=(libavcodec61 libavcodec60 libavcodec59)
# Not every release has these: a browser (Ubuntu's is a snap), and WebRTC's iLBC to compare ours with.
optional=(chromium libtgowt-dev)

installed() { # PACKAGE...: any of them
	local p
	for p; do
		if dpkg-query -W -f='${Status}' "$p" 2>/dev/null | grep -q 'ok installed'; then return; fi
	done
	return 1
}

# Prints the first of the packages that can be installed. grep reads to the end, because apt-cache fails on a closed pipe.
candidate() { # PACKAGE...
	local p
	for p; do
		if apt-cache policy "$p" 2>/dev/null | grep 'Candidate: [0-9]' >/dev/null; then
			echo "$p"
			return
		fi
	done
}

missing_packages() {
	local p
	for p in "${needed[@]}"; do
		installed "$p" || echo "$p"
	done
	installed "${libavcodec[@]}" || candidate "${libavcodec[@]}"
	for p in "${optional[@]}"; do
		installed "$p" || candidate "$p"
	done
}

# Without root or apt it only names what is missing, and the tests that need it skip.
install_missing() {
	local missing
	if ! command -v apt-get >/dev/null; then
		not_run "this system has no apt-get; tests need the equivalents of ${needed[*]} ${optional[*]}"
		return
	fi
	mapfile -t missing < <(missing_packages)
	[ ${#missing[@]} -gt 0 ] || return 0
	if [ "$(id -u)" -ne 0 ]; then
		not_run "it needs root: apt-get install --no-install-recommends ${missing[*]}"
		return
	fi
	apt-get update -qq
	mapfile -t missing < <(missing_packages)
	echo "installing ${missing[*]}"
	DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
}
