import { mount } from 'svelte';
import App from '../shell/App.svelte';
import { language } from '../../utilities/language.svelte';
import { JOIN_PATH } from '../../utilities/routing/route';
import { site } from '../../components/branding/site.svelte';
import '../../components/styles/tokens.css';
import '../../components/styles/base.css';
import '../../components/styles/shell.css';
import '../../components/styles/controls.css';
import '../../components/styles/fields.css';
import '../../components/styles/overlays.css';
import '../../components/styles/grids.css';
import '../../components/styles/cards.css';
import '../../components/styles/table.css';
import '../../video/player/start/stage.css';
import '../../video/player/device/turned-phone.css';
import '../../library/guest/guest-layout.css';
import '../watch/watch-layout.css';
import '../embed/embed-layout.css';
import '../shell/plain-frame.css';
import '../../components/styles/zoom.css';
import '../../components/styles/contrast.css';

const target = document.getElementById('app');
if (!target) throw new Error('index.html has no #app element');

site.start();

const isLaunch = location.pathname.startsWith('/lti/') && location.pathname !== JOIN_PATH;
const root = isLaunch ? import('../course/Launch.svelte').then((code) => code.default) : App;

void Promise.all([root, language.start()]).then(([Root]) => mount(Root, { target }));
