// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package tokentext

import (
	"crypto/rand"
	"encoding/base32"
	"regexp"
	"slices"
	"strings"
)

const (
	prefix       = "ferrite_"
	secretBytes  = 20
	secretLength = 32 // characters of base32
	maxName      = 63

	alphanumerics = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
)

// SessionPrefix begins a session of the company sign-in, which is sent like a token.
const SessionPrefix = "ferrite-session_"

// NameRule describes the names that ValidName accepts.
const NameRule = `up to 63 letters, digits, "-", "_" and ".", beginning with a letter or a digit`

// ValidName reports whether a token may have a name. The name must fit into a path, and be a user of basic authentication.
func ValidName(name string) bool {
	if name == "" || len(name) > maxName {
		return false
	}
	return strings.Contains(alphanumerics, name[:1]) && strings.Trim(name, alphanumerics+"-_.") == ""
}

// New returns a token with a random secret.
func New(name string) string {
	var secret [secretBytes]byte
	_, _ = rand.Read(secret[:]) // never fails (crypto/rand)
	return prefix + name + "_" + base32.StdEncoding.EncodeToString(secret[:])
}

// HasPrefix reports whether a text begins like a token.
func HasPrefix(text string) bool { return strings.HasPrefix(text, prefix) }

// Name returns the name in a token, or false if the text is no token.
func Name(text string) (name string, ok bool) {
	rest, ok := strings.CutPrefix(text, prefix)
	end := len(rest) - secretLength - 1
	if !ok || end < 1 || rest[end] != '_' {
		return "", false
	}
	name, secret := rest[:end], rest[end+1:]
	return name, ValidName(name) && strings.Trim(secret, "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567") == ""
}

// embedded matches a token within a text, also one that has lost or gained some characters at its end.
var embedded = regexp.MustCompile(prefix + `([A-Za-z0-9][\w.-]{0,62})_[A-Z2-7]{20,}`)

// NameIn returns the name of the first token in a text, or the text itself if it holds none. People paste a token where its name is wanted.
func NameIn(text string) string {
	if m := embedded.FindStringSubmatch(text); m != nil {
		return m[1]
	}
	return text
}

// others are the further credentials that can be recognized: a company session, a JSON Web Token, a join token, a token of Keystone,
// and the signature of a cookie or a link. A path may have escaped their dots.
var others = regexp.MustCompile(`(` + SessionPrefix + `)[\w.%-]{20,}|eyJ[\w-]{8,}(?:\.|%2[eE])[\w.%-]{20,}|(ferrite1\.)[\w.]{20,}|gAAAAA[\w=%-]{40,}|\d{10}\.[\w-]{43,}`)

// Mask hides the secrets of the credentials in a text.
func Mask(text string) string {
	if strings.Contains(text, prefix) {
		text = embedded.ReplaceAllString(text, prefix+"${1}_******")
	}
	if slices.ContainsFunc(hints, func(hint string) bool { return strings.Contains(text, hint) }) {
		text = others.ReplaceAllString(text, "${1}${2}******")
	}
	return text
}

// hints spare most texts the regular expression.
var hints = []string{".", "eyJ", "gAAAAA", SessionPrefix}

// OfCompany says what a text is if it holds a credential of the company sign-in, which has no record that could be revoked; else "".
func OfCompany(text string) string {
	switch found := others.FindString(text); {
	case ValidName(text): // none of them is that short
		return ""
	case strings.HasPrefix(found, SessionPrefix):
		return "a session of the company sign-in"
	case strings.HasPrefix(found, "eyJ"):
		return "a token of an issuer"
	default:
		return ""
	}
}

// NotRevocable is the answer to a request to revoke what OfCompany has recognized.
func NotRevocable(what string) string {
	return "This is " + what + `, not an API token, and it still works. To end it, give the same text to "ferrite person block", ` +
		`or add its user to "blocked" in oidc.roles_file.`
}
