package arguments

import (
	"errors"
	"slices"

	"github.com/plimsoll/plimsoll/internal/session/subject"
)

// Docker has the flags that describe an image or a Compose file.
type Docker struct {
	Service, Entry string
	Port           uint16
	// Has reports whether the user has passed the flag with this name.
	Has func(flag string) bool
	// TakesApplications is true if --entry may also name a workload in a cluster.
	TakesApplications bool
	// IsInit is true for the command init. IsCommand is true if all arguments follow "--".
	IsInit, IsCommand bool
}

// Choose puts the image or the Compose file that the arguments name into c.Docker. It refuses these flags if the
// arguments name neither, except for --with, which then is for a test in a cluster.
func (f Docker) Choose(args []string, c *subject.Config) error {
	d, file, is := subject.ChooseDocker(append(slices.Clone(args), "")[0], c.Docker.Files)
	d.With = c.Docker.With
	d.Without = c.Docker.Without
	d.Empty = c.Docker.Empty
	switch is = is && len(args) <= 1 && !f.IsCommand; {
	case !is && (f.Service != "" || f.Port != 0 || (!f.TakesApplications && f.Entry != "")):
		return errors.New("--service, --entry and --port need a Compose file or docker://IMAGE as the argument")
	case len(d.Without)+len(d.Empty) > 0 && (!is || d.Image != ""), f.IsInit && file != "":
		return errors.New("--without, --empty and the -f of init are for Compose files")
	case len(d.With) > 0 && is && d.Image != "":
		return errors.New("--with is for Compose files, and for a workload in a cluster")
	case !is:
		c.Release.With = d.With
		c.Docker.With = nil
		return nil
	case !d.Given():
		return errors.New("name an image, as in docker://shop/web:dev")
	case d.Image != "" && f.Entry+f.Service != "", f.Entry != "" && f.Service != "":
		return errors.New("a Compose file takes either --entry or --service, and an image takes neither")
	case f.Has("selector"), f.Has("keep") && f.Entry == "":
		return errors.New("choose Compose services with --service, or with --entry and --keep")
	}
	d.Service = f.Entry + f.Service
	d.All = f.Entry != ""
	d.Port = int(f.Port)
	c.Docker = d
	c.Object = ""
	c.File = file
	return nil
}
