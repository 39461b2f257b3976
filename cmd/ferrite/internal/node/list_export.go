// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"

	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/cmd/ferrite/internal/ui"
	"ferrite/conductor"
	"ferrite/enroll/export"
)

// exporter is a format that needs all nodes before it writes.
type exporter interface {
	Add(n map[string]any, ports []map[string]any)
	Write(io.Writer) error
}

func (l *listing) exports() bool { return l.output == "csv" || l.output == "ansible" }

// export prints the nodes as CSV or for Ansible, and names on notes what it has left out.
func (l *listing) export(ctx context.Context, out, notes io.Writer) error {
	var file exporter
	fields := export.Fields
	switch {
	case l.fold || l.long:
		return cmdutil.Usagef("-o %s takes neither --fold nor --long", l.output)
	case l.output == "ansible" && l.given != "":
		return cmdutil.Usagef("-o ansible does not take --fields")
	case l.output == "ansible":
		file = export.NewInventory(conductor.Skills())
	case l.given != "":
		file, fields = export.NewSheet(conductor.Skills(), l.fields), l.fields
	default:
		file = export.NewSheet(conductor.Skills(), nil)
	}
	ports := map[string][]map[string]any{}
	if l.given == "" {
		all, err := listObjects(ctx, l.api, "ports", "/detail?")
		if err != nil {
			return err
		}
		for _, port := range all {
			id := ui.StringField(port, "node_uuid")
			ports[id] = append(ports[id], port)
		}
	}
	l.sort = cmp.Or(l.sort, "name") // so that two exports can be compared
	omitted := export.Omitted{}
	err := l.each(ctx, fields, func(i item) error {
		own := ports[ui.StringField(i.fields, "uuid")]
		for _, port := range own {
			omitted.Strip(port)
		}
		omitted.Strip(i.fields)
		file.Add(i.fields, own)
		return nil
	})
	if err != nil {
		return err
	}
	if len(omitted) > 0 {
		fmt.Fprintf(notes, "secrets are not exported: %.500s\n", ui.Plain(strings.Join(omitted.Names(), ", ")))
	}
	return file.Write(out)
}
