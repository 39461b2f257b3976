// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fake

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"path"
	"strings"

	"ferrite/node"
)

// firmware is the result of firmware.update: each component gets the version of its entry, or else the file name of its image.
func firmware(s node.StepSpec) ([]node.FirmwareComponent, error) {
	list, ok := s.Args["settings"].([]any)
	if !ok {
		return nil, errors.New("firmware.update wants the argument settings, a list of objects with component and url")
	}
	var out []node.FirmwareComponent
	for i, item := range list {
		m, _ := item.(map[string]any)
		component, _ := m["component"].(string)
		image, _ := m["url"].(string)
		u, err := url.Parse(image)
		if component == "" || image == "" || err != nil {
			return nil, fmt.Errorf("firmware.update: settings[%d] needs a component and a valid url", i)
		}
		version, _ := m["version"].(string)
		version = cmp.Or(version, path.Base(strings.TrimSuffix(u.Host+u.Path, "/")))
		out = append(out, node.FirmwareComponent{Component: component, Version: version, Flashed: true})
	}
	return out, nil
}
