// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package recording

import (
	"encoding/json"
	"path"
	"regexp"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/placeholder"
)

// This file hides where a machine stands and where its images are. Both are free text, so it lists what may stay.

var (
	locationKey = regexp.MustCompile(`^((Physical)?Location|Placement|(Postal|Physical)Address)$`)
	imageKey    = regexp.MustCompile(`(?i)^(image_?(name|path|ur[il])?|httpbooturi)$`)

	// keptOfLocation say where a part is within its machine, or only describe a format.
	keptOfLocation = []string{"PartLocation", "PartLocationContext", "InfoFormat", "RackOffsetUnits", "@odata.type"}
	imageTypes     = []string{".iso", ".img", ".ima", ".raw", ".efi", ".bin"}
)

// withoutLocation blanks a location, and keeps its structure.
func withoutLocation(v any) any {
	switch v := v.(type) {
	case map[string]any:
		for key := range v {
			if !slices.Contains(keptOfLocation, key) {
				v[key] = withoutLocation(v[key])
			}
		}
	case []any:
		for i := range v {
			v[i] = withoutLocation(v[i])
		}
	case string:
		if v != "" {
			return node.Masked
		}
	case json.Number, float64:
		return 0
	}
	return v
}

// imageType returns the extension of an image's path; "" = it has no usual one.
func imageType(file string) string {
	extension := strings.ToLower(path.Ext(strings.TrimRight(file, ".,;')"))) // a sentence may go on
	if !slices.Contains(imageTypes, extension) {
		return ""
	}
	return extension
}

// image keeps the scheme and the extension of an image's URL, path or name.
func (m *masker) image(text string) string {
	if placeholder.Drop(text) == "" {
		return text
	}

	server := ""
	if parts := urlForm.FindStringSubmatch(text); parts != nil {
		scheme, host := parts[1], parts[3]
		if standardHost.MatchString(host) {
			return text
		}
		server = scheme + m.host(host) + "/"
	}

	m.byForm("", text) // it learns the host of a share
	file, _, _ := strings.Cut(text, "?")
	standIn := "image" + imageType(file)
	if imageType(file) != "" { // a log entry may repeat it
		m.note(path.Base(file), standIn)
	}
	return server + standIn
}
