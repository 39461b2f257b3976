// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/deploy/image"
	"ferrite/deploy/imageserver/registry"
	"ferrite/deploy/instance"
	"ferrite/internal/diskimage"
	"ferrite/internal/netutil/httprange"
)

// Image is what nodes are installed from, as instance_info names it.
type Image = client.Image

// sumsMost is how much of a file of sums is read.
const sumsMost = 4 << 20

// sumFiles are the names under which distributions publish sums beside an image.
var sumFiles = []string{"IMAGE.sha256", "SHA256SUMS", "SHA512SUMS", "IMAGE.SHA256SUM", "IMAGE.CHECKSUM", "CHECKSUM", "IMAGE.sha256sum", "IMAGE.sha512", "IMAGE.DIGESTS"}

// imageAnswers is how long a server may take to begin an answer.
const imageAnswers = 20 * time.Second

// imageExamined is how long the few reads for an image's size and partition table may take.
const imageExamined = 10 * time.Second

// Describe completes an image from its URL, and returns what it holds. It leaves a file:// or oci:// image to the conductors, which have
// the file and find its format and sum.
func Describe(ctx context.Context, log io.Writer, given Image) (found Image, content diskimage.Content, err error) {
	if !slices.Contains([]string{"", image.Raw, image.QCOW2}, given.Format) {
		return given, content, cmdutil.Usagef("--format is %q: wanted raw or qcow2", given.Format)
	}
	if err := instance.RefuseGlance(given.URL); err != nil {
		return given, content, cmdutil.Usage(err)
	}
	if registry.Names(given.URL) {
		if _, err := registry.Repository(given.URL); err != nil {
			return given, content, cmdutil.Usagef("image: %w", err)
		}
		return given, content, nil
	}
	if strings.HasPrefix(given.URL, "file:///") {
		if err := (image.Source{URL: given.URL, Checksum: given.Checksum}).Validate(); err != nil {
			return given, content, cmdutil.Usage(err)
		}
		return given, content, nil
	}
	found, readable, err := findImage(ctx, log, given)
	if err == nil && readable {
		content = examine(ctx, given.URL)
	}
	return found, content, err
}

// Name completes an image for the catalog. It checks what it can before it reads the image, which may take minutes.
func Name(ctx context.Context, log io.Writer, given Image) (Image, error) {
	if err := instance.Image(given).CheckPublic(); err != nil {
		return given, cmdutil.Usage(err)
	}
	found, content, err := Describe(ctx, log, given)
	if content.Bare != "" { // a node may take it as a partition image
		ui.Warn(log, "the image is "+content.Bare+" without a partition table: a deployment as a whole-disk image will be refused")
	}
	return found, err
}

func newWeb() *http.Client {
	t := http.DefaultTransport.(*http.Transport).Clone()
	t.ResponseHeaderTimeout = imageAnswers
	return &http.Client{Transport: t}
}

// examine reads the size and the partition table of an image, if it is on a web server that answers here.
func examine(ctx context.Context, source string) diskimage.Content {
	web := newWeb()
	defer web.CloseIdleConnections()
	ctx, cancel := context.WithTimeout(ctx, imageExamined)
	defer cancel()
	return image.Examine(ctx, web, source)
}

// FindImage determines an image's format and checksum. If no checksum is given, it reads or computes one. It reports its progress to log.
func FindImage(ctx context.Context, log io.Writer, source, checksum string) (Image, error) {
	i, _, err := findImage(ctx, log, Image{URL: source, Checksum: checksum})
	return i, err
}

func findImage(ctx context.Context, log io.Writer, i Image) (_ Image, readable bool, _ error) {
	web := newWeb()
	defer web.CloseIdleConnections()
	if err := takeSum(ctx, web, &i); err != nil {
		return i, false, err
	}
	head, err := firstOf(ctx, web, i.URL, image.HeadSize)
	switch {
	case err != nil && i.Checksum == "":
		return i, false, fmt.Errorf("the image cannot be read from here: %w. Check the URL and the image server; if only the machines reach it, add --checksum", err)
	case err != nil: // the conductors or the nodes may still reach it
		fmt.Fprintf(log, "ferrite: the image cannot be read from here (%s); the machines will try\n", ui.Plain(err.Error()))
		if name, _, _ := strings.Cut(i.URL, "?"); strings.HasSuffix(name, ".raw") {
			i.Format = cmp.Or(i.Format, image.Raw)
		}
		return i, false, nil
	}
	if i.Format, err = formatOf(head, i.Format); err != nil {
		return i, true, cmdutil.Usagef("image %s: %w", cmdutil.WithoutPassword(i.URL), err)
	}
	if i.Checksum == "" {
		err = findSum(ctx, web, &i, log)
	}
	return i, true, err
}

// formatOf returns the format of an image by its first bytes; "" = it is compressed. declared may be "".
func formatOf(head []byte, declared string) (string, error) {
	if image.Compression(head) != "" {
		return "", nil
	}
	format, err := image.Format(head)
	if err == nil && cmp.Or(declared, format) != format {
		err = fmt.Errorf("it is a %s image, but --format is %s: leave that flag out", format, declared)
	}
	return format, err
}

// takeSum checks the URL of an image, and replaces the checksum as the user has given it, if any, with its digits.
func takeSum(ctx context.Context, web *http.Client, i *Image) error {
	source, checksum := i.URL, i.Checksum
	if u, err := url.Parse(source); err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return cmdutil.Usagef("the image is %q: wanted an http or https URL, oci://REGISTRY/NAME:TAG, or file:///PATH of a file on the conductors", cmdutil.WithoutPassword(source))
	}
	switch {
	case checksum == "" || algoOf(checksum) != "":
		i.Checksum = strings.ToLower(checksum)
	case strings.HasPrefix(checksum, "http://"), strings.HasPrefix(checksum, "https://"):
		if err := readSum(ctx, web, i, checksum); err != nil {
			return fmt.Errorf("--checksum: %w", err)
		}
	default:
		return cmdutil.Usagef("--checksum is %q: wanted a SHA-256 or SHA-512 of 64 or 128 hexadecimal digits, or the URL of a file with sums", cmdutil.WithoutPassword(checksum))
	}
	return nil
}

// findSum looks for the checksum beside an image, or else computes it.
func findSum(ctx context.Context, web *http.Client, i *Image, log io.Writer) error {
	u, _ := url.Parse(i.URL) // it was parsed before
	for _, beside := range sumFiles {
		beside = strings.Replace(beside, "IMAGE", path.Base(u.Path), 1)
		at := u.ResolveReference(&url.URL{Path: "./" + beside}).String()
		if readSum(ctx, web, i, at) == nil {
			fmt.Fprintf(log, "ferrite: %s of the image, from %s: %s\n", algoOf(i.Checksum), cmdutil.WithoutPassword(at), i.Checksum)
			return nil
		}
	}
	fmt.Fprintln(log, "ferrite: no checksum is given: the image is read once to compute it, which does not show that it is the published one")
	return compute(ctx, web, i, log)
}

// compute reads all of the image.
func compute(ctx context.Context, web *http.Client, i *Image, log io.Writer) error {
	res, err := openWeb(ctx, web, i.URL, 0)
	if err != nil {
		return fmt.Errorf("image: %w", err)
	}
	defer res.Body.Close()
	h := sha256.New()
	n, err := io.Copy(h, res.Body)
	if err != nil {
		return fmt.Errorf("image %s: after %d bytes: %w", cmdutil.WithoutPassword(i.URL), n, err)
	}
	i.Checksum = hex.EncodeToString(h.Sum(nil))
	fmt.Fprintf(log, "ferrite: %d bytes; next time: --checksum %s\n", n, i.Checksum)
	return nil
}

// readSum takes the image's sum out of a file that tools like sha256sum have written.
func readSum(ctx context.Context, web *http.Client, i *Image, at string) error {
	text, err := firstOf(ctx, web, at, sumsMost)
	if err != nil {
		return err
	}
	u, _ := url.Parse(i.URL) // it was parsed before
	name := path.Base(u.Path)
	sum := image.FindChecksum(text, name)
	if algoOf(sum) == "" {
		return fmt.Errorf("%s has no SHA-256 or SHA-512 of %s", cmdutil.WithoutPassword(at), name)
	}
	i.Checksum = sum
	return nil
}

// algoOf infers a checksum's algorithm from its length; "" = not one that agents accept by default.
func algoOf(sum string) string {
	if algo := image.Algorithm(sum); algo != "md5" {
		return algo
	}
	return ""
}

// firstOf reads at most the given number of bytes from the start of a file.
func firstOf(ctx context.Context, web *http.Client, from string, most int64) ([]byte, error) {
	res, err := openWeb(ctx, web, from, most)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	return io.ReadAll(io.LimitReader(res.Body, most))
}

// openWeb requests a file; most 0 = the whole file.
func openWeb(ctx context.Context, web *http.Client, from string, most int64) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, from, nil)
	if err != nil {
		return nil, err
	}
	if most > 0 {
		req.Header.Set("Range", fmt.Sprintf("bytes=0-%d", most-1))
	}
	res, err := httprange.Do(web.Do, req)
	if err != nil {
		return nil, cmdutil.Elsewhere(err)
	}
	if res.StatusCode != http.StatusOK && res.StatusCode != http.StatusPartialContent {
		_ = res.Body.Close()
		return nil, fmt.Errorf("%s answers %s", cmdutil.WithoutPassword(from), res.Status)
	}
	return res, nil
}
