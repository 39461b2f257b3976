// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/rsa"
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
