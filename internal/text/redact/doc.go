// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package redact takes secrets out of text that is given to others.
//
// # Usage
//
//	r := redact.New("hunter2", key)           // what is known to be secret
//	r.Learn(os.Args)                          // and what looks like it in a command line
//	safe := r.Text(log)                       // known secrets, and values in typical places of secrets
//	if s := r.Holds(safe); s { ... }          // never true, but check before sharing
//
// Known secrets are found as they are, escaped for URLs and JSON, in hexadecimal, and inside of base64 at any place. Others
// are found by context: after a word like password or token, in a URL before the @, in a header of a login, between
// the lines of a private key, as the hash of a password, as 32 bytes in base64.
//
// A mask in a familiar sentence gives away a secret that is a plain word. OwnText and Answer avoid that, where the caller can tell its
// own sentences from what they quote.
//
// SecretName is the one list of words that mark a name as that of a secret. URLs, URLSecrets and NamedURLSecrets mask the logins and
// signatures of URLs, for logs, for readers and for authors.
//
// # Concurrency
//
// The methods may be called concurrently, once everything has been learnt.
//
// # Failure
//
// There is none: rather too much is taken out than too little. A secret of fewer than four bytes stays outside such a context, even if it
// is known: it would be found in every word.
package redact
