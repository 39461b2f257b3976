// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"ferrite/client"
	"ferrite/cluster/conductor/drivers"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/textfile"
	"ferrite/node/enroll"
	"ferrite/node/inventory/wire"
)

// ironicFlags say which Ironic to read. They share nothing with apiFlags, so that Ferrite's credentials never reach it.
type ironicFlags struct {
	url, user, passwordFile, tokenFile, caFile, bmcPasswords string
	keepAvailable                                            bool
}

func (i *ironicFlags) bind(f *pflag.FlagSet) {
	f.StringVar(&i.url, "from-ironic", "", "URL of an Ironic to copy nodes from; it is only read")
	f.StringVar(&i.user, "ironic-user", "", "http_basic user of that Ironic")
	f.StringVar(&i.passwordFile, "ironic-password-file", "", "file that holds that user's password")
	f.StringVar(&i.tokenFile, "ironic-token-file", "", "file that holds a Keystone token for that Ironic")
	f.StringVar(&i.caFile, "ironic-ca-file", "", "PEM file of the authority of that Ironic's certificate")
	f.StringVar(&i.bmcPasswords, "bmc-passwords", "", "with --from-ironic: a table of name and bmc_password, or a database export of uuid and driver_info")
	f.BoolVar(&i.keepAvailable, "keep-available", false, "with --from-ironic: available nodes become available here without a cleaning, instead of manageable")
}

func (i *ironicFlags) client() (*client.Client, error) {
	u, err := url.Parse(i.url)
	if err != nil || u.Host == "" || u.User != nil || u.Scheme != "http" && u.Scheme != "https" {
		return nil, fmt.Errorf("--from-ironic is %q: wanted a URL without a login, like https://ironic.example:6385", cmdutil.WithoutPassword(i.url))
	}
	if (i.user == "") != (i.passwordFile == "") || i.user != "" && i.tokenFile != "" {
		return nil, errors.New("wanted either --ironic-user with --ironic-password-file, or --ironic-token-file")
	}
	opts := []client.Option{client.WithVersion("latest")}
	if file := cmp.Or(i.passwordFile, i.tokenFile); file != "" {
		secret, err := textfile.ReadPassword(file)
		if err != nil {
			return nil, err
		}
		login := client.WithToken(secret)
		if i.user != "" {
			login = client.WithBasicAuth(i.user, secret)
		}
		opts = append(opts, login)
	}
	if i.caFile != "" {
		roots, err := textfile.Roots(i.caFile)
		if err != nil {
			return nil, fmt.Errorf("--ironic-ca-file: %w", err)
		}
		opts = append(opts, client.WithRoots(roots))
	}
	return client.New(strings.TrimSuffix(strings.TrimRight(i.url, "/"), "/v1"), opts...), nil
}

// fromIronic reads the named nodes, or all, from Ironic, and reports what will not be copied.
func (e *enrollment) fromIronic(c *cobra.Command, api *client.Client, args []string, flags map[string]any) ([]enroll.Record, error) {
	im := &enroll.Import{Set: maps.Clone(flags), TakeOver: e.Wait, KeepAvailable: e.ironic.keepAvailable}
	if !c.Flags().Changed("driver") && flags["driver"] == e.driver {
		delete(im.Set, "driver")
	}
	source, err := e.ironic.client()
	if err != nil {
		return nil, cmdutil.Usage(err)
	}
	defer source.Close()
	var names []string
	if len(args) > 0 {
		if names, err = batch.Targets(args); err != nil {
			return nil, err
		}
	}
	if e.ironic.bmcPasswords != "" {
		if im.Passwords, err = enroll.ReadPasswords(e.ironic.bmcPasswords); err != nil {
			return nil, cmdutil.Usage(err)
		}
	}
	if im.Drivers, err = listObjects(c.Context(), api, "drivers", "?detail=true&"); err != nil {
		return nil, err
	}
	if err := readIronic(c.Context(), c.ErrOrStderr(), source, im); err != nil {
		return nil, fmt.Errorf("reading Ironic at %s: %w (see the --ironic-* flags for its login and certificate)", e.ironic.url, err)
	}
	records, err := im.Records(names, enroll.WithOffered(drivers.Skills(), enroll.Offered(im.Drivers)))
	if err != nil {
		return nil, cmdutil.Usage(err)
	}
	printNotes(c.ErrOrStderr(), im, records)
	return records, nil
}

// printNotes says what will not be copied and what is left to do, each thing once with its nodes.
func printNotes(w io.Writer, im *enroll.Import, records []enroll.Record) {
	dropped, notes := map[string][]string{}, map[string][]string{}
	for _, r := range records {
		for _, field := range r.Origin.Dropped {
			dropped[field] = append(dropped[field], r.Source)
		}
		for _, note := range r.Origin.Notes {
			notes[note] = append(notes[note], r.Source)
		}
	}
	for _, field := range slices.Sorted(maps.Keys(dropped)) {
		fmt.Fprintf(w, "not copied: %s of %s\n", ui.Plain(field), ui.Plain(hostrange.Fold(dropped[field])))
	}
	for _, note := range slices.Sorted(maps.Keys(notes)) {
		fmt.Fprintf(w, "%s: %s\n", ui.Plain(hostrange.Fold(notes[note])), ui.Plain(note))
	}
	for _, note := range im.Notes(records) {
		fmt.Fprintln(w, ui.Plain(note))
	}
}

// readingNews is how often a long reading of Ironic reports its progress.
const readingNews = 2 * time.Second

func readIronic(ctx context.Context, w io.Writer, source *client.Client, im *enroll.Import) (err error) {
	reported := time.Now()
	read := func(collection, query string) ([]map[string]any, error) {
		return listPages(ctx, source, collection, query, func(count int) {
			if time.Since(reported) >= readingNews {
				reported = time.Now()
				fmt.Fprintf(w, "reading Ironic: %d %s so far\n", count, strings.ReplaceAll(collection, "/", " "))
			}
		})
	}
	im.Nodes, err = read("nodes", "/detail?include_children=true&")
	if status := client.Status(err); status == http.StatusBadRequest || status == http.StatusNotAcceptable { // before API 1.83
		im.Nodes, err = read("nodes", "/detail?")
	}
	if err != nil {
		return err
	}
	for _, list := range []struct {
		to                *[]map[string]any
		collection, query string
	}{
		{&im.Ports, "ports", "/detail?"},
		{&im.Portgroups, "portgroups", "/detail?"},
		{&im.Connectors, "volume/connectors", "?detail=true&"},
		{&im.Targets, "volume/targets", "?detail=true&"},
	} {
		if *list.to, err = read(list.collection, list.query); err != nil {
			return fmt.Errorf("%s: %w", list.collection, err)
		}
	}
	im.Allocations, err = read("allocations", "?")
	if status := client.Status(err); status == http.StatusNotFound || status == http.StatusMethodNotAllowed { // before API 1.52
		return nil
	}
	return err
}

// maxListed ends a list that never ends.
const maxListed = 1_000_000

// listObjects returns all pages of a collection.
func listObjects(ctx context.Context, api *client.Client, collection, query string) ([]map[string]any, error) {
	return listPages(ctx, api, collection, query, func(int) {})
}

// listPages calls progress after each page. It pages by marker, because the links of an Ironic behind a proxy are often wrong.
func listPages(ctx context.Context, api *client.Client, collection, query string, progress func(count int)) (all []map[string]any, err error) {
	for marker := ""; len(all) < maxListed; {
		var raw json.RawMessage
		if err := api.Do(ctx, http.MethodGet, strings.TrimRight("/v1/"+collection+query+marker, "?&"), nil, &raw); err != nil {
			return nil, err
		}
		page, err := wire.DecodeObject(raw)
		items, ok := page[path.Base(collection)].([]any)
		if err != nil || !ok {
			return nil, fmt.Errorf("wanted a list of %s in the answer", collection)
		}
		previous := marker
		for _, item := range items {
			object, _ := item.(map[string]any)
			all, marker = append(all, object), "marker="+url.QueryEscape(fmt.Sprint(object["uuid"]))
		}
		progress(len(all))
		if page["next"] == nil || len(items) == 0 {
			return all, nil
		} else if marker == previous {
			break
		}
	}
	return nil, fmt.Errorf("the list of %s has not ended after %d entries", collection, len(all))
}
