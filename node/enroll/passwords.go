// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"fmt"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// Passwords holds the secrets that Ironic's API masks: for each node's UUID or name, members of driver_info or bmc_password.
type Passwords map[string]map[string]any

// ReadPasswords reads a file with the columns uuid or name, and bmc_password or driver_info. driver_info may be JSON text, as in an
// export of Ironic's table "nodes". Other columns are ignored.
func ReadPasswords(file string) (Passwords, error) {
	records, err := Mapping{}.ReadFile(file)
	if err != nil {
		return nil, err
	}
	all := Passwords{}
	for _, r := range records {
		secrets, _ := r.Values["driver_info"].(map[string]any)
		if text := textOf(r.Values, "driver_info"); text != "" {
			if secrets, err = wire.DecodeObject([]byte(text)); err != nil { // the error could quote a password
				return nil, fmt.Errorf("%s: wanted a JSON object in driver_info; export with mysql --batch --raw, psql --csv or sqlite3 -csv -header", r.Source)
			}
		}
		if password := textOf(r.Values, "bmc_password"); password != "" {
			secrets = node.With(secrets, "bmc_password", password)
		}
		id := cmp.Or(strings.ToLower(textOf(r.Values, "uuid")), textOf(r.Values, "name"))
		switch {
		case id == "" || secrets == nil:
			return nil, fmt.Errorf("%s: wanted uuid or name, and bmc_password or driver_info", r.Source)
		case all[id] != nil:
			return nil, fmt.Errorf("%s: node %.80q is listed twice", r.Source, id)
		}
		all[id] = secrets
	}
	return all, nil
}

// restore replaces the masked members of a record's driver_info. An unknown BMC password is left out, so that the default applies.
func (p Passwords) restore(r Record, drivers node.Catalog) {
	secrets := p[textOf(r.Values, "uuid")]
	if secrets == nil {
		secrets = p[textOf(r.Values, "name")]
	}
	var passwordKey string
	if probe, err := probeNode(drivers.Types, textOf(r.Values, "driver"), textOf(r.Values, "power_interface")); err == nil {
		passwordKey = infoKey(drivers.Of(probe, "power").Reach, "bmc_password")
	}
	shown, _ := r.Values["driver_info"].(map[string]any)
	info := map[string]any{}
	for key, value := range shown {
		switch {
		case value != node.Masked:
			info[key] = value
		case secrets[key] != nil:
			info[key] = secrets[key]
		case key != passwordKey:
			info[key] = value
		}
	}
	if password := secrets["bmc_password"]; password != nil {
		info[passwordKey] = password
	}
	r.Values["driver_info"] = r.Origin.withoutMasked("driver_info", info)
}
