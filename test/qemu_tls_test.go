// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"bytes"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"encoding/pem"
	"fmt"
	"net"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// ipxeRoot is the SHA-256 of the one authority that iPXE trusts, unless it is built with TRUST=.
const ipxeRoot = "9faf717b7f8ca2f93c256c79f8ac5591895d66d1ff3bee6397a70d29c65eed1a"

// rsaChain returns a file with a key, its certificate for the guest's host and the authority, and the authority's fingerprint.
func rsaChain(t *testing.T) (file string, root [sha256.Size]byte) {
	var keys [2]*rsa.PrivateKey
	for i := range keys {
		var err error
		keys[i], err = rsa.GenerateKey(rand.Reader, 2048)
		require.NoError(t, err)
	}
	from, until := time.Now().Add(-24*time.Hour), time.Now().Add(24*time.Hour)
	ca := &x509.Certificate{Subject: pkix.Name{CommonName: "ca"}, NotBefore: from, NotAfter: until, IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign}
	caDER, err := x509.CreateCertificate(rand.Reader, ca, ca, keys[0].Public(), keys[0])
	require.NoError(t, err)
	leaf := &x509.Certificate{Subject: pkix.Name{CommonName: "boot"}, NotBefore: from, NotAfter: until, IPAddresses: []net.IP{net.ParseIP(guestHost)}}
	leafDER, err := x509.CreateCertificate(rand.Reader, leaf, ca, keys[1].Public(), keys[0])
	require.NoError(t, err)
	var text []byte
	for _, b := range []pem.Block{{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(keys[1])}, {Type: "CERTIFICATE", Bytes: leafDER}, {Type: "CERTIFICATE", Bytes: caDER}} {
		text = append(text, pem.EncodeToMemory(&b)...)
	}
	file = t.TempDir() + "/boot.pem"
	require.NoError(t, os.WriteFile(file, text, 0o600))
	return file, sha256.Sum256(caDER)
}

// Debian 13's iPXE has HTTPS. With the site's fingerprint in the place of its own, it equals a build that trusts the site's CA.
func TestQemuBootsByIPXEWithTLS(t *testing.T) {
	program, err := os.ReadFile(guestFolder(t) + "/ipxe-amd64.efi")
	require.NoError(t, err)
	stock, err := hex.DecodeString(ipxeRoot)
	require.NoError(t, err)
	require.Equal(t, 1, bytes.Count(program, stock))
	chain, root := rsaChain(t)
	trusting := t.TempDir() + "/ipxe.efi"
	require.NoError(t, os.WriteFile(trusting, bytes.Replace(program, stock, root[:], 1), 0o600))

	listen := fmt.Sprintf("127.0.0.1:%d", freePort(t, "tcp"))
	b := awaitingGuest(t, "ipxe", "uefi", "--boot-tls-listen", listen, "--boot-tls-url", guestSecureBoot, "--boot-tls-clients", "ipxe",
		"--boot-tls-cert", chain, "--boot-tls-key", chain, "--agent-api-ca-file", chain)
	b.bootGuest("uefi", b.fleet.MAC(0), "-kernel", trusting, "-device", b.card()+",romfile=",
		"-netdev", b.userNetwork("n")+",guestfwd=tcp:"+guestHost+":6387-cmd:socat - TCP4:"+listen)
}
