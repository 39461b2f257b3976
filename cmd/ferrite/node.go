// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bufio"
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"ferrite/client"
	"ferrite/internal/failover"
	"ferrite/internal/hostrange"
	"ferrite/internal/textfile"
)

const nodeLong = `Show and change nodes through a conductor's API.

TARGETS are names or UUIDs, with host ranges: r[01-10]n[01-20], node[1,3,5-9], a[01-10],b3. Leading zeros are kept. Quote
ranges to protect them from the shell. A list with one name on each line also works: "$(cat hosts)"; # starts a comment.` + apiEnvironment

// apiEnvironment ends the help of commands that ask the API.
const apiEnvironment = `

Environment:
  FERRITE_API           where the API is, like --api; without both, /etc/ferrite/ferrite.yaml says it
  FERRITE_API_USER      user for http_basic, like --user
  FERRITE_API_PASSWORD  that user's password, like --password-file
  FERRITE_API_TOKEN     Keystone token, from "openstack token issue -f value -c id"
  FERRITE_API_CA        certificate authority for https, like --ca-file`

// apiFlags hold the API's address and the credentials.
type apiFlags struct {
	url, user, passwordFile, ca string
}

func newNode() *cobra.Command {
	a := &apiFlags{}
	c := group("node", "See and change nodes, by name or host range", nodeLong,
		"  ferrite node list --fold\n"+
			"  ferrite node power on 'r[01-10]n[01-20]' --wait\n"+
			"  ferrite node deploy 'r07n[01-20]' --image http://images.example/debian.raw --wait\n"+
			"  ferrite node show r07n09",
		newNodeList(a), newNodeShow(a), newNodeEnroll(a), newNodeSet(a), newNodeDelete(a),
		newNodePower(a), newNodeProvision(a), newNodeDeploy(a), newNodeMaintenance(a), newNodeRelease(a),
		newNodeSensors(a), newNodeEvents(a), newNodeTimeline(a), newNodeIdentify(a), newNodeBootDevice(a), newNodeResetBMC(a))
	a.bind(c.PersistentFlags())
	return c
}

// bind adds the flags.
func (a *apiFlags) bind(f *pflag.FlagSet) {
	f.StringVar(&a.url, "api", cmp.Or(os.Getenv("FERRITE_API"), defaultAPI), "where the API is; several URLs with commas")
	f.StringVar(&a.user, "user", os.Getenv("FERRITE_API_USER"), "user for http_basic")
	f.StringVar(&a.passwordFile, "password-file", "", "file that holds its password")
	f.StringVar(&a.ca, "ca-file", os.Getenv("FERRITE_API_CA"), "PEM file of the certificate authorities to trust instead of the system's")
}

// access is the resolved API address with its credentials.
type access struct {
	base           *url.URL // without user and password
	addresses      []string // base and its fallbacks
	hosts          []string // host:port of each
	user, password string
	roots          *x509.CertPool // nil = the system's
}

// access resolves flags and environment.
func (a *apiFlags) access() (*access, error) {
	addresses := apiAddresses(a.url)
	u, err := url.Parse(addresses[0])
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return nil, usageError{fmt.Errorf("--api is %q: wanted http://host:port or https://host:port", withoutPassword(a.url))}
	}
	w := &access{base: u, user: a.user, password: os.Getenv("FERRITE_API_PASSWORD")}
	w.addresses = addresses
	if w.hosts, err = failover.Hosts(addresses); err != nil {
		return nil, usageError{fmt.Errorf("--api: %w", err)}
	}
	if u.User != nil {
		w.user = u.User.Username()
		w.password, _ = u.User.Password()
		u.User = nil
	}
	if a.passwordFile != "" {
		if w.password, err = textfile.ReadPassword(a.passwordFile); err != nil {
			return nil, usageError{fmt.Errorf("--password-file: %w", err)}
		}
		if strings.TrimSpace(w.password) != w.password {
			fmt.Fprintf(os.Stderr, "ferrite: the password in %s begins or ends with a blank, which is taken for a part of it\n", a.passwordFile)
		}
	}
	if a.ca != "" {
		if w.roots, err = textfile.Roots(a.ca); err != nil {
			return nil, usageError{fmt.Errorf("--ca-file: %w", err)}
		}
	}
	return w, nil
}

// client returns an API client configured by flags and environment.
func (a *apiFlags) client(more ...client.Option) (*client.Client, error) {
	w, err := a.access()
	if err != nil {
		return nil, err
	}
	opts := []client.Option{client.WithUserAgent("ferrite-node/" + version), client.WithPoll(500 * time.Millisecond), client.WithStale(tellStale(os.Stderr))}
	opts = append(opts, client.WithToken(apiToken()), client.WithFallback(w.addresses[1:]...))
	if w.user != "" {
		opts = append(opts, client.WithBasicAuth(w.user, w.password))
	}
	if w.roots != nil {
		opts = append(opts, client.WithRoots(w.roots))
	}
	return client.New(w.base.String(), append(opts, more...)...), nil
}

// apiToken is the Keystone token to send, "" = none.
func apiToken() string { return strings.TrimSpace(os.Getenv("FERRITE_API_TOKEN")) }

// tellStale returns a callback that warns on w, once, that a response is stale (R4).
func tellStale(w io.Writer) func(time.Duration) {
	var once sync.Once
	return func(since time.Duration) {
		once.Do(func() {
			fmt.Fprintf(w, "ferrite: this is what was known %s ago: the log has no leader, so it cannot be confirmed and nothing can be changed; see \"ferrite cluster members\"\n", since)
		})
	}
}

// maxTargets is how many nodes one command may name.
const maxTargets = 100_000

// targets expands the host ranges of a command line.
func targets(args []string) ([]string, error) {
	if len(args) == 0 {
		return nil, usageError{errors.New("no node is named: wanted names, UUIDs or host ranges like 'r[01-10]n[01-20]'")}
	}
	names, err := hostrange.Expand(strings.Join(args, ","), maxTargets)
	if err != nil {
		return nil, usageError{err}
	}
	for i, name := range names { // names are case-sensitive, UUIDs are not, and responses are matched against these
		if id := strings.ToLower(name); len(id) == 36 && uuidText.MatchString(id) {
			names[i] = id
		}
	}
	return names, nil
}

// oneNode requires one name or UUID.
func oneNode(c *cobra.Command, args []string) error {
	if len(args) != 1 {
		return usageError{fmt.Errorf("%s: wanted one node by name or UUID, found %d arguments", c.CommandPath(), len(args))}
	}
	return nil
}

// manyNodes is how many nodes may be changed without confirmation.
const manyNodes = 50

// confirm asks before many nodes are changed. A non-interactive user must pass --yes.
func confirm(c *cobra.Command, what string, names []string, yes bool) error {
	return confirmAbove(manyNodes, c, what, names, yes)
}

func confirmAbove(limit int, c *cobra.Command, what string, names []string, yes bool) error {
	if len(names) <= limit || yes {
		return nil
	}
	in, out := c.InOrStdin(), c.ErrOrStderr()
	_, _, seen := terminal(out)
	if w, ok := in.(io.Writer); !ok || !seen || !typed(w) {
		return usageError{fmt.Errorf("%s would change %d nodes, more than %d: say --yes to do so (nobody can be asked here)", what, len(names), limit)}
	}
	fmt.Fprintf(out, "%s of %d nodes: %s\nGo on? [y/N] ", what, len(names), plain(hostrange.Fold(names)))
	line, err := bufio.NewReader(in).ReadString('\n')
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if answer := strings.ToLower(strings.TrimSpace(line)); answer != "y" && answer != "yes" {
		return errors.New("nothing was changed: the answer was not yes")
	}
	return nil
}

// typed reports whether the input is a terminal.
func typed(in io.Writer) bool { _, _, ok := terminal(in); return ok }

// explain adds what to do next to an error of the API.
func explain(err error, a *apiFlags) error {
	switch status := client.Status(err); {
	case err == nil:
		return nil
	case status == 401:
		return reworded{err, strings.TrimSuffix(err.Error(), ".") + ": " + howToSignIn()}
	case isMissing(err):
		return fmt.Errorf("%w: \"ferrite node list\" shows what there is", err)
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return fmt.Errorf("%w: name the authority's PEM file by --ca-file or FERRITE_API_CA", err)
	case status == 400 && strings.Contains(err.Error(), "speaks https"):
		return fmt.Errorf("%w Set --api or FERRITE_API, or load the admin.env that \"ferrite cluster init\" wrote", err)
	case errors.Is(err, io.EOF) && strings.HasPrefix(a.url, "http://"): // of an older conductor
		return fmt.Errorf("%w: does the API speak https there? --api and FERRITE_API say where it is, now %s", err, withoutPassword(a.url))
	case status == 503 && strings.Contains(err.Error(), "no leader") && strings.Contains(err.Error(), headerStale):
		return reworded{err, `the answer cannot be confirmed now, because no leader is heard: try again in a few seconds; "ferrite cluster members" shows which conductors are missing`}
	case status == 0 && strings.Count(err.Error(), "refused") > 1 && allRefused(err):
		return reworded{err, "connection refused at " + withoutPassword(a.url) + ": is a conductor running there? --api and FERRITE_API say where it is"}
	case status == 0 && !errors.Is(err, os.ErrDeadlineExceeded) && strings.Contains(err.Error(), "connect"):
		return fmt.Errorf("%w: is a conductor running there? --api and FERRITE_API say where it is, now %s", err, withoutPassword(a.url))
	}
	return err
}

// reworded is an error with a shorter text for the command line.
type reworded struct {
	cause error
	text  string
}

func (e reworded) Error() string { return e.text }
func (e reworded) Unwrap() error { return e.cause }

// howToSignIn is the advice after a 401. Keystone's tokens expire after an hour by default, so their users see it often.
func howToSignIn() string {
	if apiToken() != "" {
		return `FERRITE_API_TOKEN was not accepted; it may have expired. Set it to a new one from "openstack token issue -f value -c id", or unset it if the conductor does not use Keystone`
	}
	return "sign in with --user and --password-file, or FERRITE_API_USER and FERRITE_API_PASSWORD; with Keystone set FERRITE_API_TOKEN"
}

// allRefused reports whether each of the joined errors is a refused connection.
func allRefused(err error) bool {
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		return !slices.ContainsFunc(joined.Unwrap(), func(e error) bool { return !allRefused(e) })
	}
	return errors.Is(err, syscall.ECONNREFUSED)
}
