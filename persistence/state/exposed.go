// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"bytes"
	"context"
	"regexp"

	"ferrite/internal/text/redact"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/seal"
)

// Exposed finds the records in which an older version has stored something in clear that this one seals or masks (L3).
func (r *Replica) Exposed(ctx context.Context) ([]persistence.Key, error) {
	mayHold := func(k persistence.Key) bool { return forms[k.Kind].open != nil && k.Kind != persistence.KindFirmware } // nothing of it is hidden
	return r.findRecords(mayHold, func(k persistence.Key, body []byte) (bool, error) {
		if ctx.Err() != nil || !suspect(body, forms[k.Kind].seal != nil) {
			return false, ctx.Err()
		}
		v, err := r.Codec.Decode(k, body)
		if err != nil {
			return false, err
		}
		again, err := r.Codec.Encode(k, v)
		return hiddenValues(again) > hiddenValues(body), err
	})
}

// suspect is a quick look at an encoded value, which spares most records the decoding.
func suspect(body []byte, names bool) bool {
	if bytes.Contains(body, []byte(`"resolved_image":`)) || bytes.Contains(body, []byte(`"Digest":`)) { // digests of what may be secret
		return true
	}
	for start, end := range redact.JSONStrings(body) {
		text := body[start:end]
		if bytes.ContainsAny(text, "@?") || names && redact.SecretName(string(text)) && !seal.Marked(string(bytes.TrimLeft(body[end:min(end+32, len(body))], `:"`))) {
			return true
		}
	}
	return false
}

func hiddenValues(body []byte) int {
	// A record in which an older version has replaced a boot still has its bootsKey, so that does not count.
	return seal.Count(body) + bytes.Count(body, []byte(node.Masked)) + bytes.Count(body, []byte(`"Digest":"`+sealedDigest+`"`)) - bytes.Count(body, []byte(bootsKey))
}

// community is the one secret key of Ironic's drivers that older versions did not mask, in a notification of either format.
const community = "snmp_community"

var communityValue = regexp.MustCompile(`(` + community + `\w*\\?":\\?")[^"\\]+`)

// maskEvent masks the body of a notification of an older version. Without secrets it returns body itself.
func maskEvent(body []byte) []byte {
	if bytes.Contains(body, []byte(community)) {
		body = communityValue.ReplaceAll(body, []byte("${1}"+node.Masked))
	}
	return redact.URLSecretsInJSON(body)
}

// withoutEventSecrets masks a stored notification. Any other pair of the storage keeps its value.
func withoutEventSecrets(key, value []byte) []byte {
	if key[0] != KeyEvent || bytes.IndexByte(value, '@') < 0 && bytes.IndexByte(value, '?') < 0 && !bytes.Contains(value, []byte(community)) {
		return value
	}
	if event, err := DecodeEvent(value); err == nil {
		return encodeEvent(event)
	}
	return value
}
