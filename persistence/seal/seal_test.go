// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package seal

import (
	"bytes"
	"errors"
	"testing"
)

// A sealed value opens only in its own record and place, and only with its key.
func TestSealIsBound(t *testing.T) {
	ring, err := NewRing(bytes.Repeat([]byte{42}, KeySize))
	if err != nil {
		t.Fatal(err)
	}
	sealed, err := ring.Seal("u", "DriverInfo/ipmi_password", "x")
	if err != nil {
		t.Fatal(err)
	}
	if v, err := ring.Open("u", "DriverInfo/ipmi_password", sealed); err != nil || v != "x" {
		t.Fatalf("opens to %v, %v", v, err)
	}
	other, err := NewRing(bytes.Repeat([]byte{1}, KeySize))
	if err != nil {
		t.Fatal(err)
	}
	for name, open := range map[string]func() (any, error){
		"record": func() (any, error) { return ring.Open("v", "DriverInfo/ipmi_password", sealed) },
		"path":   func() (any, error) { return ring.Open("u", "DriverInfo/password", sealed) },
		"key":    func() (any, error) { return other.Open("u", "DriverInfo/ipmi_password", sealed) },
	} {
		if v, err := open(); !errors.Is(err, ErrWrongKey) {
			t.Errorf("another %s: %v, %v", name, v, err)
		}
	}
	if _, err := NewRing([]byte("short")); err == nil {
		t.Error("a short key was taken")
	}
}

func TestSecretsUnderPlainKeysAreSealed(t *testing.T) { // L3
	ring, err := NewRing(bytes.Repeat([]byte{42}, KeySize))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, value string
		secret      bool
	}{
		{"AdminPassword", "hunter2", true},
		{"BootMode", "Uefi", false},
		{"Image", "https://ann:hunter2@images.example/bios.bin", true},
		{"Image", "https://images.example/bios.bin?sig=hunter2", true},
		{"Image", "https://images.example/bios.bin", false},
	} {
		m, err := ring.SealMap("u", "Args", map[string]any{"name": c.name, "value": c.value})
		stored, _ := m["value"].(string)
		if err != nil || (stored != c.value) != c.secret {
			t.Fatalf("%s = %s is stored as %q, %v", c.name, c.value, stored, err)
		}
		if v, err := ring.Open("u", "Args/value", stored); c.secret && (err != nil || v != c.value) {
			t.Errorf("%s opens to %v, %v", c.value, v, err)
		}
	}
}
