# shellcheck shell=bash
# Builds rpm packages. scripts/package and scripts/check-rpm source this file.

# common.sh defines `root`.
# shellcheck disable=SC2154

# build_rpm NAME VERSION ARCHIVE FOLDER: builds FOLDER/RPMS/ARCH/NAME-VERSION-1.ARCH.rpm from the files of an archive,
# with the description of the Debian package. Both paths must be absolute.
build_rpm() {
  local control summary
  control=$(sed -n "/^Package: $1\$/,/^\$/p" "$root/config/debian/control")
  summary=$(sed -n 's/^Description: //p' <<<"$control")
  # A version cannot contain a hyphen. With a tilde, 1.0.0-rc1 is earlier than 1.0.0.
  DESCRIPTION=$(sed -n 's/^ \.\?//p' <<<"$control") rpmbuild -bb --quiet "$root/config/rpm/dkron.spec" \
    --define "package_name $1" --define "package_version ${2//-/\~}" --define "package_archive $3" \
    --define "package_summary ${summary^}" --define 'package_description %{getenv:DESCRIPTION}' \
    --define "_topdir $4" --define "_tmppath $4" --define "_dbpath $4/database" --define '_buildhost localhost' \
    --define 'use_source_date_epoch_as_buildtime 1' --define 'clamp_mtime_to_source_date_epoch 1'
}
