// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redact

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestALogLosesItsSecrets(t *testing.T) {
	documents := Lines{}
	documents.Add("#cloud-config\nruncmd:\n  - join-cluster --with S3CR3T\n")
	r := New("kn0wn-S3CR3T", "password")
	for _, line := range []string{
		"the agent says kn0wn-S3CR3T",
		"Command line: ipa-agent-token=S3CR3T quiet",
		`"GET /v1/commands/?agent_token=S3CR3T HTTP/1.1" 200`,
		"a known secret is this word: password=S3CR3T",
		"args: {'rescue_password': '$5$salt$S3CR3TS3CR3T', 'hashed': True}",
		"usermod -p $6$salt$S3CR3TS3CR3T rescue",
		"node: {'configdrive': {'meta_data': {'a': 'b'}, 'files': 'S3CR3T'}}",
		`{'user_data': '#!/bin/sh\necho \'S3CR3T\''}`,
		`pull: {"auths": {"quay.example": {"auth": "S3CR3T"}}}`,
		"writing H4sI" + strings.Repeat("S3CR3Tab", 10) + " to the disk",
		"GET https://ann:S3CR3T@images.example/a.raw failed",
		"GET https://images.example/a.raw?x=S3CR3T failed",
		"BOOT_IMAGE=/boot/node/1798330000.S3CR3T" + strings.Repeat("_", 37) + "/kernel",
		"Authorization: Bearer S3CR3T",
		"Jan 01 12:00:00 host script[7]:   - join-cluster --with S3CR3T",
		"-----BEGIN RSA PRIVATE KEY-----\nS3CR3T\n-----END RSA PRIVATE KEY-----",
	} {
		got := r.Log("before\n"+line+"\nafter\n", documents)
		assert.NotContains(t, got, "S3CR3T")
		assert.Regexp(t, `^before\n.*\*{6}.*\nafter\n$`, got)
	}
}

func TestALogKeepsWhatExplainsAFailure(t *testing.T) {
	log := "ERROR root [-] http://images.example/a.raw has checksum " + strings.Repeat("ab12", 32) + "\n" +
		"Running cmd (subprocess): lsblk -bia --json -oKNAME,MODEL /sys/devices/pci0000:00/0000:00:1f.2/ata1/host0\n\nno line end"
	assert.Equal(t, log, New("token").Log(log, nil))
}

func BenchmarkLog(b *testing.B) {
	line := "Jan 01 12:00:00 localhost ironic-python-agent[200]: 2026-01-01 12:00:00.635 198 DEBUG oslo_concurrency.processutils [-] "
	log := strings.Repeat(strings.Repeat(line+"Running cmd (subprocess): lsblk -bia --json\n", 19)+line+"GET /v1/commands/?agent_token=abc\n", 300)
	r := New("a known secret", "another one")
	b.SetBytes(int64(len(log)))
	for b.Loop() {
		r.Log(log, nil)
	}
}
