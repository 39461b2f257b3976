// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/rsa"
	"encoding/base64"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/crypto/ssh"
)

func warningsOf(t *testing.T, q Request) string {
	t.Helper()
	_, warnings, err := q.drive("node")
	require.NoError(t, err)
	return strings.Join(warnings, "\n")
}

func TestKeysThatSshdIgnores(t *testing.T) {
	_, private, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	signer, err := ssh.NewSignerFromKey(private)
	require.NoError(t, err)
	signed := &ssh.Certificate{Key: signer.PublicKey(), CertType: ssh.UserCert, ValidPrincipals: []string{"debian"}}
	require.NoError(t, signed.SignCert(rand.Reader, signer))
	certificate := string(ssh.MarshalAuthorizedKey(signed))

	require.ErrorContains(t, Request{Image: "debian", SSHKeys: certificate}.Check(false), "nobody could log in")
	assert.Contains(t, warningsOf(t, Request{SSHKeys: key + "\n" + certificate}), "SSH key 2 is a certificate")
	assert.Contains(t, warningsOf(t, Request{SSHKeys: certificate, UserData: "#!/bin/sh\n"}), "SSH key 1 is a certificate")
	assert.Empty(t, warningsOf(t, Request{SSHKeys: "cert-authority " + key}))

	short, err := rsa.GenerateKey(rand.Reader, 1024)
	require.NoError(t, err)
	public, err := ssh.NewPublicKey(&short.PublicKey)
	require.NoError(t, err)
	assert.Contains(t, warningsOf(t, Request{SSHKeys: string(ssh.MarshalAuthorizedKey(public))}), "has 1024 bits")
}

// dsaKey is from OpenSSH's "ssh-keygen -t dsa".
const dsaKey = "ssh-dss AAAAB3NzaC1kc3MAAACBAOOFpLBsaSFAziT8z1mclk3K+IRl4LWooOfanzGVXnMblP1elYoZKIFB+NRsBCtQ1IKkl1ebBdIgg+Xy6/PXVGjgI+U2SmXBq7Th2zCxtQDIw7vp9QFISjT+M94D9FyijMVG8J7BBuGpSdfDdPDZWMva7SFnOvYOiEltZF3HsAWRAAAAFQC7NP92+bzPToGBpKhm0VcbIv5FGQAAAIBA1vWH/ud57IoPyGU0xGtDXQYKtCzVTUgawEcvNKf/B7q7Dso5UfyiAYT57OvVBJDnAoKmHaq69vJbLBxiTZQLJBVyg9H+A/C7G3O4lyY3+ezZDjWHDCQD9H7ZGJzhSzrturMdt5NOp3bKqp1terBTv87/xEPqNE3mLtcnNRxIuAAAAIB4zTMYeRL1N/HHWFYY1jP2DqSFMDTV9wKKfNHCy1ZyhpAmV3Io9oG0mAGkKal/g/2NvYQHZ5VlUKuAIZcQoSwb9TtTUReF0mo6FrcQKJBUQBgBJ5mqrJ8x2ewRhA0z5nTq/swqU0qZjY/+2DKnr/TyGy+bL61/XfJG/xcWQM3zcw== old@desk"

func TestKeysOfUnknownTypesArePassedOn(t *testing.T) {
	lineOf := func(kind, rest string) string {
		return kind + " " + base64.StdEncoding.EncodeToString(ssh.Marshal(struct{ Kind, Rest string }{kind, rest}))
	}
	for line, want := range map[string]string{
		dsaKey:                                        "SSH key 2 is a DSA key",
		`command="echo AAAAb",no-pty ` + dsaKey:       "SSH key 2 is a DSA key",
		lineOf("ssh-next@example.com", "key"):         `SSH key 2 has the unknown type "ssh-next@example.com"`,
		lineOf("ssh-dss-cert-v01@openssh.com", "key"): "SSH key 2 is a certificate",
	} {
		drive, warnings, err := Request{SSHKeys: key + "\n" + line}.drive("node")
		require.NoError(t, err, line)
		assert.Contains(t, strings.Join(warnings, "\n"), want)
		assert.Subset(t, drive["meta_data"].(map[string]any)["public_keys"], map[string]any{"key1": line})
	}

	for _, line := range []string{
		dsaKey[:208], dsaKey[1:], dsaKey + dsaKey, "web1 " + dsaKey, "- " + dsaKey, "ssh-dss AAAAB3NzaC1kc3M=",
		lineOf("ssh-ed25519", "short"), lineOf("ssh-rsa", "short"),
	} {
		_, err := ParseKeys(line)
		require.ErrorContains(t, err, "line 1 is not a public key", line)
	}

	bare := strings.TrimSuffix(dsaKey, " old@desk")
	assert.Equal(t, []string{"no-pty " + bare, bare}, withoutComments([]string{dsaKey, bare, "no-pty " + dsaKey}))
}

func TestUserDataThatTakesTheKeysLoginAway(t *testing.T) {
	for config, lost := range map[string]bool{
		"users: [{name: bob}]": true, "users: []": true, "users:": true, "users: bob": true, "users: {default: false}": true,
		"allow_public_ssh_keys: false": true,

		"": false, "users: [default, {name: bob}]": false, "users: bob, default": false, "users: {default: true}": false,
		"users: [{name: default}]": false, "users: [{shell: /bin/sh}]": false, "user: ann\nusers: [bob]": false,
		"users: [bob]\ndisable_root: false": false,
	} {
		q := Request{SSHKeys: key, UserData: "#cloud-config\n" + config + "\n"}
		assert.Equal(t, lost, strings.Contains(warningsOf(t, q), "give no login"), config)
		assert.Empty(t, warningsOf(t, Request{UserData: q.UserData}), "without keys")
		q.OtherReader = true
		assert.Empty(t, warningsOf(t, q), "for another reader")
	}
	assert.Contains(t, warningsOf(t, Request{SSHKeys: key, UserData: "version: v1alpha1\n"}), "Talos has no SSH server")
}
