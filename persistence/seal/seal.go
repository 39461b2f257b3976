// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package seal

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"

	"golang.org/x/crypto/chacha20poly1305"

	"ferrite/internal/text/jsonvalue"
	"ferrite/internal/text/redact"
	"ferrite/node"
	"ferrite/persistence/datadir"
)

// A stored string that begins with sealMark is not what the user wrote: plainMark + text is a text that happens to begin
// with sealMark; keyedMark + fingerprint of the cluster key + ":" + base64 is a sealed value; sealedMark + base64 is one
// from before keys had fingerprints.
const (
	sealMark   = "ferrite-sealed:"
	plainMark  = sealMark + "0:"
	sealedMark = sealMark + "1:"
	keyedMark  = sealMark + "2:"
)

// hidden stands for a sealed value where there is no key to open it with (Verify).
const hidden = "sealed"

// SealMap returns m with its secrets sealed, at any depth; m itself when there is nothing to seal.
func (s *Ring) SealMap(id, path string, m map[string]any) (map[string]any, error) {
	var out map[string]any
	name, _ := m["name"].(string)
	for k, v := range m {
		seal := s.sealValue
		if k == "value" && node.SecretSetting(name) { // a BIOS setting such as AdminPassword
			seal = s.sealWhole
		}
		sealed, changed, err := seal(id, path, k, v)
		if err != nil {
			return nil, err
		}
		if !changed {
			continue
		}
		if out == nil {
			out = node.With(m, k, sealed)
			continue
		}
		out[k] = sealed
	}
	if out == nil {
		return m, nil
	}
	return out, nil
}

func (s *Ring) sealWhole(id, path, key string, v any) (any, bool, error) {
	sealed, err := s.Seal(id, JoinPath(path, key), v)
	return sealed, true, err
}

func (s *Ring) sealValue(id, path, key string, v any) (any, bool, error) {
	if node.SecretKey(key) && v != nil {
		return s.sealWhole(id, path, key, v)
	}
	switch v := v.(type) {
	case nil, bool, float64, int, int64, json.Number:
		return v, false, nil
	case string:
		if strings.Contains(v, "://") && strings.ContainsAny(v, "@?") || redact.HasURLSecret(v) { // a URL with a login or a signature
			return s.sealWhole(id, path, key, v)
		}
		if strings.HasPrefix(v, sealMark) {
			return plainMark + v, true, nil
		}
		return v, false, nil
	case map[string]any:
		sub, err := s.SealMap(id, JoinPath(path, key), v)
		return sub, !sameMap(sub, v), err
	case []any:
		return s.sealList(id, JoinPath(path, key), v)
	}
	return s.sealOther(id, path, key, v)
}

func (s *Ring) sealList(id, path string, l []any) (any, bool, error) {
	var out []any
	for i, v := range l {
		sealed, changed, err := s.sealValue(id, path, strconv.Itoa(i), v)
		if err != nil {
			return nil, false, err
		}
		if !changed {
			continue
		}
		if out == nil {
			out = append([]any(nil), l...)
		}
		out[i] = sealed
	}
	if out == nil {
		return l, false, nil
	}
	return out, true, nil
}

// sealOther looks into Go types that encode as objects or lists without being map[string]any or []any.
func (s *Ring) sealOther(id, path, key string, v any) (any, bool, error) {
	switch reflect.ValueOf(v).Kind() {
	case reflect.Map, reflect.Slice, reflect.Array, reflect.Struct, reflect.Pointer, reflect.String:
	default:
		return v, false, nil
	}
	data, err := json.Marshal(v)
	if err != nil {
		return nil, false, err
	}
	var plain any
	if err := jsonvalue.Unmarshal(data, &plain); err != nil {
		return nil, false, err
	}
	sealed, _, err := s.sealValue(id, path, key, plain)
	return sealed, true, err
}

// Seal gives the stored form of a secret value at a place of a record.
func (s *Ring) Seal(id, path string, v any) (string, error) {
	keys := s.Keys()
	if len(keys) == 0 {
		return "", errors.New("there is no cluster key to encrypt with")
	}
	k := keys[0]
	plain, err := jsonvalue.Append(nil, v)
	if err != nil {
		return "", err
	}
	nonce := make([]byte, k.aead.NonceSize(), k.aead.NonceSize()+len(plain)+k.aead.Overhead())
	if _, err := rand.Read(nonce); err != nil {
		return "", err
	}
	box := k.aead.Seal(nonce, nonce, plain, binding(id, path))
	return keyedMark + k.Fingerprint + ":" + base64.RawStdEncoding.EncodeToString(box), nil
}

// sealedWith splits a stored string into its key's fingerprint ("" = not recorded) and the box in base64. ok is false when it is not
// sealed.
func sealedWith(stored string) (finger, box string, ok bool) {
	if text, ok := strings.CutPrefix(stored, keyedMark); ok {
		finger, box, ok = strings.Cut(text, ":")
		return finger, box, ok
	}
	box, ok = strings.CutPrefix(stored, sealedMark)
	return "", box, ok
}

// Open turns a stored string that begins with sealMark back into what the user wrote.
func (s *Ring) Open(id, path, stored string) (any, error) {
	if text, ok := strings.CutPrefix(stored, plainMark); ok {
		return text, nil
	}
	finger, text, ok := sealedWith(stored)
	if !ok {
		return nil, fmt.Errorf("%s: unknown form of sealed value: %w", path, datadir.ErrNewer)
	}
	box, err := base64.RawStdEncoding.DecodeString(text)
	if err != nil || len(box) < chacha20poly1305.NonceSizeX+chacha20poly1305.Overhead {
		return nil, fmt.Errorf("%s: the sealed value is damaged", path)
	}
	keys := s.Keys()
	if len(keys) == 0 {
		return hidden, nil
	}
	plain, err := openBox(keys, finger, box, binding(id, path))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	var v any
	if err := jsonvalue.Decode(plain, &v); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return v, nil
}

// openBox opens with the key of that fingerprint; when none is recorded, with any that fits.
func openBox(keys []*Key, finger string, box, bound []byte) ([]byte, error) {
	wrong := &WrongKey{Want: finger}
	for _, k := range keys {
		wrong.Have = append(wrong.Have, k.Fingerprint)
		if finger != "" && finger != k.Fingerprint {
			continue
		}
		plain, err := k.aead.Open(nil, box[:k.aead.NonceSize()], box[k.aead.NonceSize():], bound)
		if err == nil {
			return plain, nil
		}
		if finger != "" {
			return nil, fmt.Errorf("%w, or the value is damaged or was sealed for another place", ErrWrongKey)
		}
	}
	return nil, wrong
}

func binding(id, path string) []byte {
	return bytes.Join([][]byte{[]byte(id), []byte(path)}, []byte{0})
}

// Marked reports whether a stored string must be decoded with Open.
func Marked(stored string) bool { return strings.HasPrefix(stored, sealMark) }

// JoinPath is a JSON pointer: no two places of a record have the same.
func JoinPath(path, key string) string {
	if strings.ContainsAny(key, "~/") {
		key = strings.ReplaceAll(strings.ReplaceAll(key, "~", "~0"), "/", "~1")
	}
	return path + "/" + key
}

func sameMap(a, b map[string]any) bool {
	return reflect.ValueOf(a).UnsafePointer() == reflect.ValueOf(b).UnsafePointer()
}
