// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redact

import "strings"

// word marks a name as that of a secret, wherever it occurs in the name.
type word struct {
	text string
	// readBack says that whoever may write the value also reads it. Clients compare these values, as Ironic shows them.
	readBack bool
}

// secretWords is the one list for records, answers, notifications and logs: oslo's words as far as a node can hold them, and the keys of
// BMC protocols.
var secretWords = []word{
	{text: "password"},
	{text: "passwd"},
	{text: "pswd"},
	{text: "passphrase"},
	{text: "adminpass"},
	{text: "admin_pass"},
	{text: "new_pass"},
	{text: "secret"},
	{text: "token"},
	{text: "credential"},
	{text: "cookie"},
	{text: "auth_key"},
	{text: "priv_key"},
	{text: "private_key"},
	{text: "hex_kg_key"},
	{text: "encrypted_key"},
	{text: "sslkey"},
	{text: "fernetkey"},
	{text: "configdrive"}, // user data: may hold passwords and keys
	{"community", true},
	{"pwd", true},
	{"privatekey", true},
	{"cluster_key", true},
	{"clusterkey", true},
	{"hmac_key", true},
	{"hmackey", true},
}

// wordsByInitial lets find, which sees every key of every stored node, read a name once instead of once for each word.
var wordsByInitial = func() (index [256][]word) {
	for _, w := range secretWords {
		index[w.text[0]] = append(index[w.text[0]], w)
	}
	return index
}()

// SecretName reports whether a name, in any case, suggests a secret value.
func SecretName(name string) bool { return find(name, true) }

// WriteOnlyName reports whether a name suggests a secret that not even its author reads back.
func WriteOnlyName(name string) bool { return find(name, false) }

func find(name string, all bool) bool {
	name = strings.ToLower(name)
	for i := range len(name) - 1 {
		for _, w := range wordsByInitial[name[i]] {
			if name[i+1] == w.text[1] && (all || !w.readBack) && strings.HasPrefix(name[i:], w.text) {
				return true
			}
		}
	}
	return false
}

// words matches any of secretWords in a regular expression.
var words = func() string {
	var all []string
	for _, w := range secretWords {
		all = append(all, w.text)
	}
	return strings.Join(all, "|")
}()
