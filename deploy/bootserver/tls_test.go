// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"bytes"
	"crypto/tls"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/deploy/boot"
	"ferrite/deploy/image"
	"ferrite/node"
)

func (r *rig) withTLS(clients ...string) {
	r.TLS, r.TLSAddr = TLSConfig{Listen: "127.0.0.2:6387", Clients: clients}, &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2), Port: 6387}
}

func TestWhoIsGivenTheTLSURL(t *testing.T) {
	for name, c := range map[string]struct {
		clients, bootInterface string
		info                   map[string]any
		want                   string
	}{
		"nobody":                      {},
		"BMCs":                        {clients: "bmc", want: "cd drive firmware"},
		"agents":                      {clients: "agent", want: "image"},
		"HTTP boot is not the BMC's":  {clients: "bmc", bootInterface: "redfish-https", want: "drive firmware"},
		"HTTP boot":                   {clients: "uefi", bootInterface: "redfish-https", want: "cd"},
		"a BMC without TLS":           {clients: "bmc agent", info: map[string]any{"vmedia_transport_protocol": "http"}, want: "image"},
		"a BMC that insists on TLS":   {info: map[string]any{"vmedia_transport_protocol": "HTTPS"}, want: "cd drive firmware"},
		"a BMC with a URL of its own": {clients: "bmc", info: map[string]any{"external_http_url": "http://near"}},
	} {
		n := waiting(node.CleanWait, "token")
		n.DriverInfo, n.Interfaces = c.info, map[string]string{"boot": c.bootInterface}
		r := newRig(t, n)
		r.withTLS(strings.Fields(c.clients)...)
		var secure []string
		for _, u := range [][2]string{
			{"cd", r.signed(r.ISOURL(n, "127.0.0.1"))},
			{"drive", r.signed(r.RemovableURL(n, "127.0.0.1"))},
			{"firmware", r.signed(r.FirmwareURL(n, "127.0.0.1", "http://files/bios.bin", ""))},
			{"image", r.signed(r.ImageURL(n, image.Image{SHA256: "sum"}))},
		} {
			if strings.HasPrefix(u[1], "https://127.0.0.2:6387/") {
				secure = append(secure, u[0])
			} else {
				assert.Regexp(t, "^http://(127.0.0.1:6386|near)/", u[1], name)
			}
		}
		assert.Equal(t, c.want, strings.Join(secure, " "), name)
	}
}

func TestTheTLSURLFollowsThePlainOne(t *testing.T) {
	r := newRig(t, nil)
	r.withTLS()
	base := func() string { return r.signed(r.urlFor("127.0.0.1", true)) }
	require.Equal(t, "https://127.0.0.2:6387", base())
	r.TLSAddr.IP = net.IPv4zero
	require.Equal(t, "https://127.0.0.1:6387", base())
	r.URL = "http://[fd00::1]:6386/"
	require.Equal(t, "https://[fd00::1]:6387", base())
	r.TLS.URL = "https://boot.example/"
	require.Equal(t, "https://boot.example", base())
}

func TestScriptsNameTheListenerThatServedThem(t *testing.T) {
	r := newRig(t, waiting(node.CleanWait, ""))
	r.withTLS(ClientBMC)
	r.URL = "http://boot.example:6386"
	_, before := r.script(mac)
	require.Regexp(t, "^http://boot.example:6386/", before[0])
	require.Contains(t, r.get("https://boot.example:6387/boot/mac/"+mac).Body.String(), "kernel https://boot.example:6387/boot/")

	r.withTLS(ClientIPXE)
	for _, path := range []string{"/boot/ipxe", "/boot/secret/word/ipxe", "/boot/mac/" + mac + "?round=0"} {
		answer := r.get(path)
		require.Equal(t, http.StatusFound, answer.Code, path)
		require.Equal(t, "https://boot.example:6387"+path, answer.Header().Get("Location"))
		require.Equal(t, http.StatusOK, r.get(answer.Header().Get("Location")).Code, path)
	}
	require.Equal(t, "kernel", r.get(before[0]).Body.String(), "a URL from before the change")
	r.file(boot.IPXEForUEFI)
	require.Equal(t, boot.IPXEForUEFI, r.get("/boot/ipxe.efi").Body.String(), "firmware gets iPXE without TLS")
}

func TestOnlyAgentsGetTheAuthorities(t *testing.T) {
	r := newRig(t, waiting(node.CleanWait, "token"))
	archive := []byte("the authorities")
	r.AgentTrust = func() []byte { return archive }
	cd := func() []byte {
		n, _ := r.store.Node(uuid)
		answer := r.get(r.signed(r.ISOURL(n, "127.0.0.1")))
		require.Equal(t, http.StatusOK, answer.Code, answer.Body)
		return answer.Body.Bytes()
	}
	require.True(t, bytes.Contains(cd(), archive))
	archive = []byte("renewed authorities")
	require.True(t, bytes.Contains(cd(), archive))

	r.store.set(waiting(node.CleanWait, ""))
	script, _ := r.script(mac)
	url := regexp.MustCompile(`\S+/trust\b`).FindString(script)
	require.Equal(t, archive, r.get(url).Body.Bytes())

	r.store.set(ramdiskInstance("instance"))
	script, _ = r.script(mac)
	require.NotContains(t, script, "initrd=trust")
	require.False(t, bytes.Contains(cd(), []byte("trust.img")))

	r.AgentTrust = nil // as on a conductor without the setting
	empty, err := boot.TrustArchive(nil)
	require.NoError(t, err)
	require.Equal(t, empty, r.get(url).Body.Bytes())
}

func TestTLSSettingsThatCannotWork(t *testing.T) {
	for want, c := range map[string]Config{
		`holds "pxe"`:              {TLS: TLSConfig{Clients: []string{"pxe"}}},
		"wanted one like https://": {Listen: ":1", TLS: TLSConfig{URL: "http://boot.example"}},
		"without a login":          {Listen: ":1", TLS: TLSConfig{URL: "https://ann:hush@boot.example"}},
		"boot_listen is empty":     {TLS: TLSConfig{Listen: ":2"}},
		"boot_tls_listen is empty": {Listen: ":1", TLS: TLSConfig{URL: "https://boot.example", Clients: []string{"ipxe"}}},
	} {
		err := c.Validate()
		require.ErrorContains(t, err, want)
		require.NotContains(t, err.Error(), "hush")
	}
}

func TestOldClientsFindACipherSuite(t *testing.T) {
	source := httptest.NewTLSServer(nil)
	defer source.Close()
	server := httptest.NewUnstartedServer(nil)
	server.TLS = ServerTLS(source.TLS)
	server.StartTLS()
	defer server.Close()
	old, modern := tls.TLS_RSA_WITH_AES_128_CBC_SHA, tls.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256
	for want, offered := range map[uint16][]uint16{old: {old}, modern: {old, modern}} {
		c, err := tls.Dial("tcp", server.Listener.Addr().String(), &tls.Config{InsecureSkipVerify: true, MaxVersion: tls.VersionTLS12, CipherSuites: offered}) // as iPXE does
		require.NoError(t, err)
		require.Equal(t, want, c.ConnectionState().CipherSuite)
		require.NoError(t, c.Close())
	}
}
