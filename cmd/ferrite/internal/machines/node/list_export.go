// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/google/uuid"

	"ferrite/client"
	"ferrite/cluster/conductor/drivers"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/node/enroll/export"
)

// exporter is a format that needs all nodes before it writes.
type exporter interface {
	Add(n map[string]any, ports []export.Port)
	Write(io.Writer) error
}

// ansibleJSON is the output of an inventory script.
const ansibleJSON = "ansible-json"

func (l *listing) forAnsible() bool { return l.output == "ansible" || l.output == ansibleJSON }

func (l *listing) exports() bool { return l.output == "csv" || l.forAnsible() }

// export prints the nodes as CSV or for Ansible, and names on notes what it has left out.
func (l *listing) export(ctx context.Context, out, notes io.Writer) error {
	var file exporter
	var fields []string
	switch {
	case l.fold || l.long:
		return cmdutil.Usagef("-o %s takes neither --fold nor --long", l.output)
	case l.forAnsible():
		var more []string
		if l.given != "" {
			more = l.fields
		}
		file, fields = export.NewInventory(drivers.Skills(), more...), slices.Concat(l.defaultFields(ctx, notes, export.InventoryFields), more)
		if l.output == ansibleJSON {
			file = export.NewScriptInventory(drivers.Skills(), more...)
		}
	case l.given != "":
		file, fields = export.NewSheet(drivers.Skills(), l.fields), l.fields
	default:
		file, fields = export.NewSheet(drivers.Skills(), nil), l.defaultFields(ctx, notes, export.SheetFields)
	}
	ports, err := l.exportedPorts(ctx)
	if err != nil {
		return err
	}
	l.sort = cmp.Or(l.sort, "name") // so that two exports can be compared
	omitted := export.Omitted{}
	err = l.each(ctx, fields, func(i item) error {
		id := ui.StringField(i.fields, "uuid")
		own := ports[id]
		delete(ports, id)
		for _, port := range own {
			maps.Copy(omitted, port.Omitted)
		}
		omitted.Strip(i.fields)
		file.Add(i.fields, own)
		return nil
	})
	if err != nil {
		return err
	}
	if l.output == ansibleJSON { // Ansible would show the note as an error in every run
		return writeSafeJSON(out, file)
	}
	if len(omitted) > 0 {
		fmt.Fprintf(notes, "secrets are not exported: %.500s\n", ui.Plain(strings.Join(omitted.Names(), ", ")))
	}
	return file.Write(out)
}

// exportedPorts reads as much of all ports as the output shows.
func (l *listing) exportedPorts(ctx context.Context) (map[string][]export.Port, error) {
	switch {
	case l.forAnsible():
		return portsByNode(ctx, l.api, []string{"address"}, export.NewPort)
	case l.given == "":
		return portsByNode(ctx, l.api, export.PortFields, export.NewPort)
	}
	return nil, nil
}

// writeSafeJSON escapes the characters that could steer a terminal.
func writeSafeJSON(out io.Writer, file exporter) error {
	var text bytes.Buffer
	if err := file.Write(&text); err != nil {
		return err
	}

	_, err := fmt.Fprintf(out, "%s\n", ui.SafeJSON(bytes.TrimSpace(text.Bytes())))
	return err
}

// defaultFields returns the fields of an export, without the derived ones if the caller's token may not ask for them.
func (l *listing) defaultFields(ctx context.Context, notes io.Writer, fields []string) []string {
	plain, derived := splitDerived(fields)
	_, err := l.api.Fleet(ctx, client.FleetQuery{Fields: derived, Filters: map[string]string{"instance_uuid": uuid.Nil.String()}})
	if !slices.Contains([]int{http.StatusUnauthorized, http.StatusForbidden}, client.Status(err)) {
		return fields // the export itself reports any other error
	}
	ui.Warn(notes, fmt.Sprintf("the export lacks %s, which the conductor has refused with status %d", strings.Join(derived, ", "), client.Status(err)))
	return plain
}
