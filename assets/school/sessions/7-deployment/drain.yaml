minutes: 7
lights: [nginx, apps]
title: { en: Drain before you stop, ar: أخرج الخادم من الخدمة قبل إيقافه }
text:
  en: |
    No request can break if the server has none when it stops. Emptying a server in this way is called **draining**, and takes three steps:

    1. Add the word `down` to the server's line in the `upstream` block, and test the file with `nginx -t`.
    2. Reload nginx with `nginx -s reload`. New requests now go to the other servers.
    3. Wait until the requests in flight have finished. Only then stop the server.

    A **reload** interrupts nothing. nginx starts new worker processes with the new configuration, and the old workers finish their requests before they exit. If the new file has an error, nginx keeps the old configuration.

    ::picture draining

    The example drains `app-1` in an nginx of its own. It reloads by sending the signal `HUP`, which is what the reload command does.

    ::example mark-down

    Before the reload, the two servers take turns. Afterwards `app-2` gets every request, and none has failed. To put the server back, remove the word and reload again.

    In Marsad, the runbooks **Drain an application server** and **Put an application server back** take these steps. They refuse to drain the last healthy server, or to put back one that is not healthy.
  ar: |
    لن ينقطع أي طلب إذا كان الخادم خاليًا من الطلبات لحظة إيقافه. ويسمّى هذا **إخراج الخادم من الخدمة** (draining)، وله ثلاث خطوات:

    1. أضف الكلمة `down` إلى سطر الخادم في كتلة `upstream`، وافحص الملف بالأمر `nginx -t`.
    2. أعد تحميل nginx بالأمر `nginx -s reload`، فتذهب الطلبات الجديدة إلى بقية الخوادم.
    3. انتظر حتى تنتهي الطلبات الجارية، وبعدها فقط أوقف الخادم.

    **إعادة التحميل** (reload) لا تقطع شيئًا. إذ يشغّل nginx عمليات worker جديدة بالإعدادات الجديدة، وتكمل القديمة طلباتها قبل أن تنتهي. وإن كان في الملف الجديد خطأ بقي nginx على إعداداته السابقة.

    ::picture draining

    يُخرج المثال `app-1` من الخدمة في خادم nginx مستقل. ويعيد التحميل بإرسال الإشارة `HUP`، وهذا ما يفعله أمر إعادة التحميل نفسه.

    ::example mark-down

    قبل إعادة التحميل يتناوب الخادمان. وبعدها يتلقى `app-2` كل الطلبات، ولم يفشل أي منها. ولإعادة الخادم احذف الكلمة وأعد التحميل ثانية.

    وفي مرصد ينفّذ هذه الخطوات runbook **إخراج خادم تطبيق من الخدمة** وrunbook **إعادة خادم تطبيق إلى الخدمة**. وهما يرفضان إخراج آخر خادم سليم، وإعادة خادم غير سليم.
mistake:
  en: Stopping the server immediately after the reload. The reload only stops new requests, and a slow one that began earlier is still running.
  ar: إيقاف الخادم فور إعادة التحميل. فهي لا تمنع إلا الطلبات الجديدة، والطلب البطيء الذي بدأ قبلها ما زال جاريًا.
slides:
  - picture: draining
    say:
      en: Mark the server `down`, reload nginx, and wait for its requests to finish. Only then stop it.
      ar: ضع على الخادم العلامة `down`، وأعد تحميل nginx، وانتظر انتهاء طلباته. ثم أوقفه.
  - example: mark-down
    title: { en: A reload interrupts nothing, ar: إعادة التحميل لا تقطع شيئًا }
    say:
      en: Before the reload, two servers take turns. Afterwards `app-2` gets every request, and none fails.
      ar: قبل إعادة التحميل يتناوب خادمان. وبعدها تصل كل الطلبات إلى `app-2`، ولا يفشل أي منها.
notes:
  en: Ask how long step 3 must last. Until the server reports no open requests, or else as long as the slowest request can take. Connections that stay open for hours, such as WebSockets, need a deadline.
  ar: اسأل كم يجب أن تدوم الخطوة الثالثة. حتى يبلّغ الخادم أنه بلا طلبات مفتوحة، وإلا فبقدر أطول طلب ممكن. والاتصالات التي تبقى ساعات، مثل WebSocket، تحتاج إلى مهلة قصوى.
pictures:
  draining:
    caption:
      en: The request in flight finishes, while new requests go elsewhere.
      ar: يكتمل الطلب الجاري، وتذهب الطلبات الجديدة إلى خادم آخر.
    sequence:
      actors: { n: nginx, a: app-1, b: app-2 }
      steps:
        - { from: n, to: a, say: { en: a slow request, ar: طلب بطيء } }
        - { at: n, say: down + reload, tone: warn }
        - { from: n, to: b, say: { en: new requests, ar: الطلبات الجديدة } }
        - { from: a, to: n, say: 200 OK, dashed: true, tone: good }
        - { at: a, say: { en: safe to stop, ar: يمكن إيقافه بأمان }, tone: good }
examples:
  mark-down:
    nginx: |
      upstream shop {
        server {{app-1}};
        server {{app-2}};
      }
      server {
        listen {{listen}};
        location / { proxy_pass http://shop; }
      }
    then: |
      ask() { for i in 1 2 3 4; do curl -sI http://{{listen}}/health | grep served; done; }
      ask
      echo 'Draining app-1'
      sed 's/{{app-1}};/{{app-1}} down;/' nginx.conf > new.conf && mv new.conf nginx.conf
      kill -HUP $(cat nginx.pid)
      sleep 0.5
      ask
    patience: 10
    expect: ['app-1\n.*app-2', 'Draining app-1(\n.*app-2){4}$']
