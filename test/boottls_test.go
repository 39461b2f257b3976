// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"compress/gzip"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

// client trusts only this authority.
func (a *authority) client() *http.Client {
	roots := x509.NewCertPool()
	roots.AddCert(a.cert)
	return &http.Client{Timeout: patience, Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}}}
}

// fetch returns the body at a URL, or "" if its server is not one of this authority.
func (a *authority) fetch(url string) string {
	res, err := a.client().Get(url)
	if err != nil {
		return ""
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	require.NoError(a.t, err)
	require.Equal(a.t, http.StatusOK, res.StatusCode, "%s: %.200s", url, body)
	return string(body)
}

func TestBootServerSpeaksTLS(t *testing.T) {
	t.Parallel()
	// One file holds the certificate, the authority and both keys, as careless sites have it.
	file := t.TempDir() + "/all.pem"
	install := func() (a *authority, caText string) {
		a = newAuthority(t)
		a.flags("boot", "127.0.0.1")
		var parts [][]byte
		for _, name := range []string{"boot.pem", "boot.key", "ca.pem", "ca.key"} {
			text, err := os.ReadFile(a.dir + "/" + name)
			require.NoError(t, err)
			parts = append(parts, text)
		}
		require.NoError(t, os.WriteFile(file+".new", slices.Concat(parts...), 0o600))
		require.NoError(t, os.Rename(file+".new", file))
		return a, string(parts[2])
	}
	first, _ := install()
	listen := fmt.Sprintf("127.0.0.1:%d", freePort(t, "tcp"))
	b, farm, folder := newMediaSite(t, "--boot-tls-listen", listen, "--boot-tls-cert", file, "--boot-tls-key", file, "--agent-api-ca-file", file,
		"--boot-tls-clients", "bmc,agent,ipxe")

	b.move("clean", "clean hold", map[string]any{"clean_steps": manualSteps("hold")})
	cd := b.cd()
	require.True(t, strings.HasPrefix(cd, "https://"+listen+"/media/"), cd)
	b.p.kill()
	b.start()
	iso := first.fetch(cd)
	require.Contains(t, iso, "initrd /initrd /boot/grub/trust.img")
	require.Len(t, first.fetch(strings.Replace(cd, "https://"+listen, "http://"+b.boot, 1)), len(iso))

	second, caText := install()
	testwait.Until(t, "the new certificate", func() bool { return second.fetch("https://"+listen+"/boot/ipxe") != "" })
	require.Empty(t, first.fetch(cd))
	testwait.Until(t, "a warning about the client", func() bool { return strings.Contains(b.p.out.String(), "has failed to speak TLS with the boot server") })
	require.Contains(t, b.request(200, "GET", "/metrics", nil), `setting="boot_tls_cert"`)

	b.move("unhold", "manageable", nil)
	b.set("/boot_interface", "ipxe")
	b.move("inspect", "inspect wait", nil)
	script := second.fetch("http://" + b.boot + "/boot/mac/" + b.fleet.MAC(0))
	var initrd string
	testwait.Until(t, "the new authority", func() bool {
		packed, err := gzip.NewReader(strings.NewReader(second.fetch(regexp.MustCompile(`https://\S+/trust\b`).FindString(script))))
		require.NoError(t, err, script)
		plain, err := io.ReadAll(packed)
		require.NoError(t, err)
		initrd = string(plain)
		return strings.Contains(initrd, caText)
	})
	require.NotContains(t, initrd, "PRIVATE KEY")
	if public, err := os.ReadFile("/etc/ssl/certs/ca-certificates.crt"); err == nil {
		require.Greater(t, strings.Count(initrd, "BEGIN CERT"), strings.Count(string(public), "BEGIN CERT")/2)
	}

	b.move("abort", "inspect failed", nil)
	b.move("manage", "manageable", nil)
	b.set("/boot_interface", "redfish-virtual-media")
	b.set("/automated_clean", false)
	b.move("provide", "available", nil)
	b.set("/instance_info/image_source", "file://"+folder+"/disk")
	b.move("active", "active", nil)
	require.True(t, farm.Look(0).Disk.Checked)
}
