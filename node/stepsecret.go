// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"regexp"
	"strings"
)

var (
	urlLogin = regexp.MustCompile(`(://)[^/\s]+@`)
	urlQuery = regexp.MustCompile(`(://[^?\s"]*\?)[^\s"]+`)
)

// MaskURLs masks the login and the query, which may be a signature, of every URL in a text.
func MaskURLs(text string) string {
	return urlQuery.ReplaceAllString(urlLogin.ReplaceAllString(text, "${1}"+Masked+"@"), "${1}"+Masked)
}

// MaskForAnyone is Mask for readers who have not signed in: it also masks the logins and queries of URLs.
func MaskForAnyone(m map[string]any) map[string]any {
	return Mask(shownArgument(m).(map[string]any))
}

// SecretSetting reports whether the name of a BIOS setting suggests a secret value.
func SecretSetting(name string) bool {
	return SecretKey(name) || strings.Contains(strings.ToLower(name), "pwd")
}

// ShownArgs returns the step's arguments for responses and notifications. The caller still masks secret keys.
func (st StepSpec) ShownArgs() map[string]any {
	if st.Args == nil {
		return nil
	}
	return shownArgument(st.Args).(map[string]any)
}

// shownArgument copies a step's argument without the secrets that Mask cannot detect by their keys: those in URLs and in name-value pairs.
func shownArgument(v any) any {
	switch v := v.(type) {
	case string:
		return MaskURLs(v)
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			out[i] = shownArgument(item)
		}
		return out
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, item := range v {
			if out[key] = shownArgument(item); key == "value" && SecretSetting(str(v["name"])) {
				out[key] = Masked
			}
		}
		return out
	default:
		return v
	}
}
