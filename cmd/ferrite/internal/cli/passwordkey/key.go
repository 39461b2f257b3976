// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package passwordkey

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"math/big"
	"strings"

	"ferrite/cluster/clusterkey"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/text/textfile"
)

// Usage is the help of --key-file.
const Usage = `file with the key from which the passwords are derived, as "ferrite cluster key" prints it`

// Key is an operator's key.
type Key []byte

// Read reads the value of --key-file, and writes the key's fingerprint to notes.
func Read(file string, notes io.Writer) (Key, error) {
	if file == "" {
		return nil, cmdutil.Usagef(`--key-file is missing: make one with "ferrite cluster key > FILE", and keep it as you keep the cluster key`)
	}
	if _, err := clusterkey.Parse(file); err == nil { // the error of the file would quote it
		return nil, cmdutil.Usagef("--key-file is a key: wanted the name of a file that has it")
	}
	text, err := textfile.Read(file)
	if err != nil {
		return nil, fmt.Errorf("--key-file: %w", err)
	}
	key, err := clusterkey.Parse(string(text))
	if err != nil {
		return nil, fmt.Errorf("--key-file %s must have one key and nothing else: %w", file, err)
	}
	fmt.Fprintln(notes, "key:", Key(key).Fingerprint())
	return key, nil
}

// Fingerprint names the key, and reveals nothing of it.
func (k Key) Fingerprint() string { return hex.EncodeToString(k.sum("ferrite bmc key v1")[:6]) }

// Password returns a password like Kq7mW4-zT9xH2bR. It has all four kinds of characters, and no repeats or runs, which some BMCs forbid.
func (k Key) Password(name string) string {
	d := dice{new(big.Int).SetBytes(k.sum("ferrite bmc password v1\x00" + name))}
	first := d.pair()
	parts := []string{
		strings.ToUpper(first[:1]) + strings.ToLower(first[1:]), d.digit(), d.pair(), d.digit(), "-",
		d.pair(), d.digit(), d.pair(), d.digit(), d.pair(),
	}
	return strings.Join(parts, "")
}

func (k Key) sum(text string) []byte {
	mac := hmac.New(sha256.New, k)
	mac.Write([]byte(text))
	return mac.Sum(nil)
}

// dice turns a large number into small ones, from its low end.
type dice struct{ rest *big.Int }

func (d dice) roll(sides int64) rune {
	_, remainder := d.rest.DivMod(d.rest, big.NewInt(sides), new(big.Int))
	return rune(remainder.Int64())
}

func (d dice) digit() string { return string('0' + d.roll(10)) }

// pair returns two different letters, each in either case.
func (d dice) pair() string {
	first := d.roll(26)
	second := (first + 1 + d.roll(25)) % 26
	return d.letter(first) + d.letter(second)
}

func (d dice) letter(index rune) string { return string(rune("Aa"[d.roll(2)]) + index) }
