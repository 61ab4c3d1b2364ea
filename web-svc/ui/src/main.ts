import { mount } from 'svelte';
import App from './App.svelte';
import { language } from './lib/language.svelte';
import { JOIN_PATH } from './lib/route';
import { site } from './site/site.svelte';
import './styles/tokens.css';
import './styles/base.css';
import './styles/shell.css';
import './styles/controls.css';
import './styles/fields.css';
import './styles/overlays.css';
import './styles/grids.css';
import './styles/cards.css';
import './styles/table.css';
import './styles/zoom.css';
import './styles/contrast.css';

const target = document.getElementById('app');
if (!target) throw new Error('index.html has no #app element');

site.start();

const isLaunch = location.pathname.startsWith('/lti/') && location.pathname !== JOIN_PATH;
const root = isLaunch ? import('./lti/Launch.svelte').then((code) => code.default) : App;

void Promise.all([root, language.start()]).then(([Root]) => mount(Root, { target }));
