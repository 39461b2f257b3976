// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package seal

import (
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"golang.org/x/crypto/chacha20poly1305"
)

// KeySize is the length of the cluster key in bytes.
const KeySize = 32

// Fingerprint names a cluster key without revealing it: 16 hexadecimal digits.
func Fingerprint(clusterKey []byte) (string, error) {
	if len(clusterKey) != KeySize {
		return "", fmt.Errorf("the cluster key has %d bytes, wanted %d", len(clusterKey), KeySize)
	}
	b, err := hkdf.Key(sha256.New, clusterKey, nil, "ferrite key fingerprint v1", 8)
	return hex.EncodeToString(b), err
}

// Key encrypts and decrypts under one cluster key.
type Key struct {
	Fingerprint string
	aead        cipher.AEAD
	Raw         []byte // the cluster key
}

// NewKey derives the encryption key from a cluster key.
func NewKey(clusterKey []byte) (*Key, error) {
	finger, err := Fingerprint(clusterKey)
	if err != nil {
		return nil, err
	}
	key, err := hkdf.Key(sha256.New, clusterKey, nil, "ferrite record seal v1", chacha20poly1305.KeySize)
	if err != nil {
		return nil, err
	}
	aead, err := chacha20poly1305.NewX(key)
	if err != nil {
		return nil, err
	}
	return &Key{Fingerprint: finger, aead: aead, Raw: clusterKey}, nil
}

// ErrWrongKeyText begins every error about a wrong key.
const ErrWrongKeyText = "the cluster key does not fit"

// ErrWrongKey matches every *WrongKey.
var ErrWrongKey = errors.New(ErrWrongKeyText + ": it was encrypted with another key")

// WrongKey says that something is sealed with a cluster key that we do not have.
type WrongKey struct {
	Want string   // fingerprint of the key that it was sealed with, "" = not known
	Have []string // fingerprints of the keys that we have
}

func (e *WrongKey) Error() string {
	want := "another key"
	if e.Want != "" {
		want = "the key with fingerprint " + e.Want
	}
	return fmt.Sprintf(ErrWrongKeyText+": wanted %s, found %s", want, strings.Join(e.Have, " and "))
}

// Is makes every WrongKey one kind of error.
func (e *WrongKey) Is(target error) bool { return target == ErrWrongKey }
