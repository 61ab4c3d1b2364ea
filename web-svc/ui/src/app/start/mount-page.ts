import { mount } from 'svelte';
import App from '../shell/App.svelte';
import { language } from '../../utilities/language.svelte';
import { JOIN_PATH } from '../../utilities/routing/route';
import { site } from '../../components/branding/site.svelte';

const target = document.getElementById('app');
if (!target) throw new Error('index.html has no #app element');

site.start();

const isLaunch = location.pathname.startsWith('/lti/') && location.pathname !== JOIN_PATH;
const root = isLaunch ? import('../course/Launch.svelte').then((code) => code.default) : App;

void Promise.all([root, language.start()]).then(([Root]) => mount(Root, { target }));
