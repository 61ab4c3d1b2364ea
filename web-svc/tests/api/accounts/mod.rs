//! People, groups, sessions and the settings of the site.

mod activity_list;
mod exported_views;
mod first_administrator;
mod group_leaders;
mod groups;
mod leaving_people;
pub(crate) mod many_people;
mod moved_people;
mod new_passwords;
mod new_site;
mod people_lists;
mod personal_data;
mod second_factors;
pub(crate) mod sessions;
mod site_settings;
mod typed_text;
mod unfinished_work;
mod year_end;
