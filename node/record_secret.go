// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"maps"
	"slices"

	"ferrite/internal/text/redact"
)

// Masked is what a secret looks like to a reader (spec api-rules.md rule 9).
const Masked = redact.Mask

// imageURL is the key of what may be a signed temporary URL.
const imageURL = "image_url"

// SecretKey reports whether the value under this key of a node's object fields is secret: sealed at rest (L3), and masked in logs, in
// notifications and for callers who may not write it.
func SecretKey(key string) bool { return key == imageURL || redact.SecretName(key) }

// WriteOnlyKey reports whether the value under this key is masked for every caller.
func WriteOnlyKey(key string) bool { return key == imageURL || redact.WriteOnlyName(key) }

// masking says what is hidden in a JSON value. A nil function hides nothing.
type masking struct {
	key   func(string) bool   // keys whose values are hidden whole
	text  func(string) string // applied to all other strings
	pairs bool                // also the value of an object whose name is a SecretSetting
}

// Mask returns a copy of m in which the values of write-only keys, at any depth, are Masked. Without secrets it returns m
// itself; nil stays nil.
func Mask(m map[string]any) map[string]any {
	masked, _ := masking{key: WriteOnlyKey}.object(m)
	return masked
}

// Conceal returns a JSON value as a caller sees it who may not write it, and whether that differs: without the logins and signatures of
// URLs, and with keys also without the values of secret keys.
func Conceal(v any, keys bool) (_ any, changed bool) {
	k := masking{text: redact.URLSecrets}
	if keys {
		k.key = SecretKey
	}
	return k.value(v)
}

// MaskForAnyone is Mask for readers who have not signed in: it hides all secret keys, and the logins and queries of URLs.
func MaskForAnyone(m map[string]any) map[string]any {
	if m == nil {
		return map[string]any{}
	}
	masked, _ := masking{SecretKey, MaskURLs, true}.object(m)
	return masked
}

// MaskURLs masks the login and the query, which may be a signature, of every URL in a text.
func MaskURLs(text string) string { return redact.URLs(text) }

func (k masking) value(v any) (any, bool) {
	switch x := v.(type) {
	case string:
		if k.text != nil {
			if masked := k.text(x); masked != x {
				return masked, true
			}
		}
	case map[string]any:
		return k.object(x)
	case map[string]string:
		return k.strings(x)
	case []any:
		return k.list(x)
	}
	return v, false
}

func (k masking) object(m map[string]any) (map[string]any, bool) {
	var out map[string]any
	for key, v := range m {
		var masked any = Masked
		if hidden := k.key != nil && k.key(key) || k.pairs && key == "value" && SecretSetting(Text(m["name"])); !hidden {
			var changed bool
			if masked, changed = k.value(v); !changed {
				continue
			}
		}
		if out == nil {
			out = maps.Clone(m)
		}
		out[key] = masked
	}
	if out == nil {
		return m, false
	}
	return out, true
}

func (k masking) strings(m map[string]string) (any, bool) {
	out := maps.Clone(m)
	for key, v := range m {
		if k.key != nil && k.key(key) {
			out[key] = Masked
		} else if k.text != nil {
			out[key] = k.text(v)
		}
	}
	return out, !maps.Equal(m, out)
}

func (k masking) list(l []any) (any, bool) {
	var out []any
	for i, v := range l {
		masked, changed := k.value(v)
		if !changed {
			continue
		}
		if out == nil {
			out = slices.Clone(l)
		}
		out[i] = masked
	}
	if out == nil {
		return l, false
	}
	return out, true
}
