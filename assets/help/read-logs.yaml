chapter: watch
order: 60
screens: [recorder]
title:
  en: Read the logs, or ship them to ELK
  ar: قراءة السجلات أو إرسالها إلى ELK
when:
  en: You want to know what the servers reported, or to keep their logs in Elasticsearch.
  ar: تريد أن تعرف ما سجّلته الخوادم، أو أن تحفظ سجلاتها في Elasticsearch.
steps:
  - en: Open **Recorder**. **Server logs** shows the lines of the chosen period.
    ar: افتح **سجل الأحداث**. يعرض قسم **سجلات الخوادم** أسطر المدة المختارة.
    go: '#/recorder'
  - en: To ship the logs, write a **Provisioning kit**. Its `logs/filebeat.yml` is the configuration of Filebeat.
    ar: لإرسال السجلات أنشئ حزمة من **حزمة التجهيز**. الملف `logs/filebeat.yml` فيها هو إعداد Filebeat.
    go: '#/readiness?tab=provisioning'
commands:
  - run: marsad logs --follow
    en: Shows new lines as they arrive.
    ar: يعرض الأسطر الجديدة عند وصولها.
  - run: marsad provision write kit
    en: Writes the kit, with the configuration of Filebeat.
    ar: يكتب الحزمة، ومعها إعداد Filebeat.
trouble:
  - en: 'Lines of Redis are missing. Redis does not send its log to clients: give the file to `marsad logs --file <file>`.'
    ar: أسطر Redis ناقصة. لا يرسل Redis سجله إلى العملاء، فأعطِ الملف للأمر `marsad logs --file <file>`.
next: [what-happened, prometheus]
more: [docs/recorder.md#server-logs, docs/readiness/provisioning.md#ship-the-logs-to-elasticsearch-elk]
keywords: [server logs, structured log, ELK, Elasticsearch, Logstash, Kibana, Filebeat, Loki]
