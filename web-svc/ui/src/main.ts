import { mount } from 'svelte';
import App from './App.svelte';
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

if (location.pathname.startsWith('/lti/') && location.pathname !== JOIN_PATH) {
  void import('./lti/Launch.svelte').then(({ default: Launch }) => mount(Launch, { target }));
} else {
  mount(App, { target });
}
