// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redact

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestEverySecretWordIsKnownToNamesAndToLogs(t *testing.T) {
	for _, w := range secretWords {
		for _, name := range []string{w.text, "x_" + w.text, w.text + "_x", w.text[:2] + w.text, "ä" + strings.ToUpper(w.text)} {
			assert.True(t, SecretName(name), name)
			assert.Equal(t, !w.readBack, WriteOnlyName(name), name)
			assert.NotContains(t, New().Text(name+"=hush"), "hush")
		}
	}
}

func TestSecretsInURLsAreMaskedForEachAudience(t *testing.T) {
	const same = ""
	for _, row := range []struct{ text, author, others, logs string }{
		{"http://u:hush@h/a", "http://*@h/a", "http://*@h/a", "http://*@h/a"},
		{"http://hush@h/a", "http://*@h/a", "http://*@h/a", "http://*@h/a"},
		{"http://u:hu@sh@h:80/a@b", "http://*@h:80/a@b", "http://*@h:80/a@b", "http://*@h:80/a@b"},
		{"http://u:hu/sh@h/a", "http://*@h/a", "http://*@h/a", "http://*@h/a"},
		{"u:hush@proxy:3128", "*@proxy:3128", "*@proxy:3128", "*@proxy:3128"},
		{"root:hush@[fd00::1]", "*@[fd00::1]", "*@[fd00::1]", "*@[fd00::1]"},
		{"http://h/a?v=2", same, same, "http://h/a?*"},
		{"http://h/a?page=3#a-long-name-of-a-section", same, same, "http://h/a?*"},
		{"http://h/a?temp_url_sig=hush&temp_url_expires=17", "http://h/a?temp_url_sig=*&temp_url_expires=17", "http://h/a?temp_url_sig=*&temp_url_expires=17", "http://h/a?*"},
		{"ks=http://h/a?X-Amz-Signature=hush quiet", "ks=http://h/a?X-Amz-Signature=* quiet", "ks=http://h/a?X-Amz-Signature=* quiet", "ks=http://h/a?* quiet"},
		{"http://h/a?%74oken=hush", "http://h/a?%74oken=*", "http://h/a?%74oken=*", "http://h/a?*"},
		{"http://h/a?id=0123456789abcdef", same, "http://h/a?id=*", "http://h/a?*"},
		{"http://h/a?0123456789abcdef", same, "http://h/a?*", "http://h/a?*"},
		{"oci://registry:5000/os@sha256:12ab", same, same, same},
		{"registry:5000/os@sha256:12ab", same, same, same},
		{"http://[fd00::1]/@ann", same, same, same},
		{"mailto:ann@example.org", same, same, same},
		{"owner: ann@example.org?", same, same, same},
	} {
		for i, mask := range []func(string) string{NamedURLSecrets, URLSecrets, URLs} {
			want := strings.ReplaceAll([]string{row.author, row.others, row.logs}[i], "*", Mask)
			if want == same {
				want = row.text
			}
			assert.Equal(t, want, mask(row.text))
			assert.Equal(t, want, mask(want), "masking twice changes nothing")
		}
	}
}

func TestMaskingJSONKeepsEverythingElse(t *testing.T) {
	const plain = `{"b":"http://h","a":"ann@example.org \\","n":1.50,"u":["http://u:hu\"sh@h/a?v=2&sig=hush"]}`
	const masked = `{"b":"http://h","a":"ann@example.org \\","n":1.50,"u":["http://******@h/a?v=2&sig=******"]}`
	assert.Equal(t, []byte(masked), URLSecretsInJSON([]byte(plain))) //nolint:testifylint // order and spelling must stay, too
	wrapped, err := json.Marshal([]string{plain})
	require.NoError(t, err)
	var inner []string
	require.NoError(t, json.Unmarshal(URLSecretsInJSON(wrapped), &inner))
	assert.Equal(t, []string{masked}, inner)
}
