// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"crypto/rsa"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"golang.org/x/crypto/ssh"

	"ferrite/deploy/configdrive"
)

// ParseKeys returns the lines of a file like authorized_keys. It refuses any that no sshd could read.
func ParseKeys(text string) (keys []string, _ error) {
	switch {
	case strings.Contains(text, "PRIVATE KEY--") || strings.Contains(text, "PuTTY-User-Key-File"):
		return nil, errors.New("this is a private key: wanted the public one, whose file ends in .pub")
	case strings.Contains(text, "BEGIN SSH2 PUBLIC KEY"):
		return nil, errors.New(`this key is not in OpenSSH's format: convert it with "ssh-keygen -i -f FILE"`)
	}
	for i, line := range strings.Split(strings.TrimPrefix(text, "\uFEFF"), "\n") {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		key, comment, options, err := parseKeyLine(line)
		joined := strings.Contains(comment, " AAAA") || strings.Contains(line, "\r") // files without a final line break, or with CR alone
		strayPrefix := len(options) > 0 && !keyOption.MatchString(options[0])
		unreadable := err != nil || !strings.Contains(line, key.Type())
		if unreadable || joined || strayPrefix {
			return nil, fmt.Errorf(`line %d is not a public key: wanted one on each line, like "ssh-ed25519 AAAA... ann@desk"`, i+1)
		}
		keys = append(keys, line)
	}
	if len(keys) == 0 {
		return nil, errors.New("there is no key in it")
	}
	return keys, nil
}

// keyOption distinguishes sshd's options from the host at the start of a line of known_hosts, or the dash of a YAML list.
var keyOption = regexp.MustCompile(`(?i)^([a-z-]+=".*|restrict|cert-authority|(no-)?(pty|user-rc|\w+-forwarding|\w+-required))$`)

// shortestRSA is the fewest bits that the sshd of RHEL 9 and its relatives accepts.
const shortestRSA = 2048

// checkLogin judges the lines of [ParseKeys] together with the user data, by the login that they should give.
func (q Request) checkLogin(keys []string) (warnings []string, _ error) {
	const certificate = `is a certificate, which sshd does not accept in authorized_keys: give the public key, whose file name has no "-cert"`
	certificates := 0
	for i, line := range keys {
		key, _, _, _ := parseKeyLine(line) // ParseKeys has read it
		why := weakness(key)
		if isCertificate(key) {
			certificates, why = certificates+1, certificate
		}
		if why != "" {
			warnings = append(warnings, fmt.Sprintf("SSH key %d %s", i+1, why))
		}
	}
	if certificates == len(keys) && q.UserData == "" {
		return nil, errors.New("nobody could log in: the SSH key " + certificate)
	}
	if why := configdrive.KeysIgnored(q.UserData); why != "" && !q.OtherReader {
		warnings = append(warnings, "the SSH keys give no login, because "+why)
	}
	return warnings, nil
}

// weakness says why current systems refuse a key; "" = they take it.
func weakness(key ssh.PublicKey) string {
	const advice = `: make a new one with "ssh-keygen -t ed25519"`
	if key.Type() == "ssh-dss" {
		return "is a DSA key, which sshd has refused by default since OpenSSH 7" + advice
	}
	if _, isUnknown := key.(unknownKey); isUnknown {
		return fmt.Sprintf("has the unknown type %.64q: check that the image's sshd accepts it", key.Type())
	}
	if plain, ok := key.(ssh.CryptoPublicKey); ok {
		if public, ok := plain.CryptoPublicKey().(*rsa.PublicKey); ok && public.N.BitLen() < shortestRSA {
			return fmt.Sprintf("has %d bits, and some systems refuse RSA keys of fewer than %d%s", public.N.BitLen(), shortestRSA, advice)
		}
	}
	return ""
}
